package org.estafette.training.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

final class SameNumberTest {
  private static String read(String text) {
    return FinalNumber.of(text)
        .map(Numeral::value)
        .map(BigDecimal::stripTrailingZeros)
        .map(BigDecimal::toPlainString)
        .orElse("none");
  }

  @Test
  void numbersShouldBeReadAsPeopleAndModelsWriteThem() throws IOException {
    SoftAssertions all = new SoftAssertions();
    try (InputStream in = getClass().getResourceAsStream("numbers.txt")) {
      for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        String[] cells = line.replace('¶', '\n').split(" \\| ");
        for (int i = 1; i < cells.length; i++) {
          all.assertThat(read(cells[i])).as(cells[i]).isEqualTo(cells[0]);
        }
      }
    }
    all.assertAll();
  }

  @Test
  void aBoxShouldWinAfterAnyText() {
    String[] pieces =
        "1|000|,|.| |-|/|^|e|{|}|\\frac|\\boxed{|$|%|=|*|½|²|\n|answer is |(".split("\\|");
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      String text =
          random.ints(20, 0, pieces.length).mapToObj(n -> pieces[n]).collect(Collectors.joining());
      read(text);
      assertThat(read(text + "\nSo it is \\boxed{7}")).as(text).isEqualTo("7");
    }
    for (String piece : new String[] {"9", "1,", " 000", "\\boxed{", " "}) {
      assertThat(read(piece.repeat(20_000) + " so \\boxed{7}")).isEqualTo("7");
    }
  }
}
