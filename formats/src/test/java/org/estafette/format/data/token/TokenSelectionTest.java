package org.estafette.format.data.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.estafette.format.data.DataFolder.RESOURCES;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Random;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenType;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.TokenForms;
import org.estafette.format.data.token.Stretches.Stretch;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which stored tokens are held out, and which are read under a limit. */
class TokenSelectionTest {
  private static final int COUNT = 200_000;
  private static final int END = 2;

  private final Tokenizer tokenizer;

  TokenSelectionTest() throws IOException {
    tokenizer = TokenizerFolder.open(RESOURCES.resolve("tokenizers/stories260K"));
  }

  /** Documents of this mean length, and of very unequal lengths. */
  private static int[] tokens(int meanLength) {
    Random random = new Random(meanLength);
    return random
        .ints(COUNT, 260, 512)
        .map(t -> random.nextInt(meanLength) == 0 ? END : t)
        .toArray();
  }

  private TokenSelection select(int[] tokens, long boundary, double share, long maxBytes) {
    return TokenSelection.of(
        TokenArray.of(MemorySegment.ofArray(TokenForms.raw(2, tokens)), TokenType.unsigned(2)),
        boundary,
        new TokenSelection.Options(tokenizer, share, maxBytes, true, _ -> {}));
  }

  @ParameterizedTest
  @CsvSource({
    "0.1, 50",
    "0.1, 700",
    "0.01, 50",
    "0.01, 9000",
    "0.5, 3000",
    "0.9, 50",
    "0.1, 9999999"
  })
  void theShareShouldComeEvenlyFromAllParts(double share, int meanLength) {
    TokenSelection all = select(tokens(meanLength), COUNT, share, Long.MAX_VALUE);
    assertThat((double) all.validation().length()).isCloseTo(share * COUNT, withinPercentage(2));
    assertThat(all.training()).isEqualTo(all.validation().complement(COUNT));
    for (int from = 0; from < COUNT; from += COUNT / 5) {
      assertThat((double) all.validation().between(from, from + COUNT / 5).length())
          .isCloseTo(share * COUNT / 5, withinPercentage(35));
    }
  }

  @Test
  void shortDocumentsShouldBeHeldOutWhole() {
    int[] tokens = tokens(50);
    assertThat(select(tokens, COUNT, 0.1, Long.MAX_VALUE).validation().all())
        .hasSize(32)
        .allMatch(one -> tokens[(int) one.from() - 1] == END && tokens[(int) one.to() - 1] == END);
  }

  @Test
  void aLimitShouldKeepTheSplitAndAllParts() {
    int[] tokens = tokens(50);
    TokenSelection all = select(tokens, COUNT, 0.1, Long.MAX_VALUE);
    TokenSelection some = select(tokens, COUNT, 0.1, 40_000);
    for (Stretch one : some.validation().all()) {
      assertThat(all.training().between(one.from(), one.to()).length()).isZero();
    }
    for (Stretch one : some.training().all()) {
      assertThat(all.validation().between(one.from(), one.to()).length()).isZero();
    }
    long training = some.training().length();
    assertThat(training).isLessThan(COUNT / 4);
    assertThat(9 * some.validation().length()).isCloseTo(training, withinPercentage(4));
    for (int from = 0; from < COUNT; from += COUNT / 5) {
      assertThat(some.training().between(from, from + COUNT / 5).length())
          .isCloseTo(training / 5, withinPercentage(25));
    }
  }

  @Test
  void validationFilesShouldBeLimitedOnTheirOwn() {
    TokenSelection some = select(tokens(50), COUNT - 1000, 0.1, 40_000);
    assertThat(some.validation()).isEqualTo(Stretches.of(COUNT - 1000, COUNT));
    assertThat(some.training().length()).isLessThan(COUNT / 4);
  }
}
