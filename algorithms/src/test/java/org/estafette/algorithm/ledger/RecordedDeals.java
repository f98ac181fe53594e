package org.estafette.algorithm.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.estafette.algorithm.server.OpenSteps;

/**
 * Holds who gets which samples against the files in {@code src/test/resources/deals}. After a
 * change of the rules, run the tests with RECORD_DECISIONS=1, and read the difference.
 */
public final class RecordedDeals {
  private RecordedDeals() {}

  /** Fails unless these are the lines on record. */
  public static void check(String name, List<String> lines) throws IOException {
    Path file =
        Path.of(System.getProperty("estafette.root"), "algorithms/src/test/resources/deals")
            .resolve(name + ".txt");
    if (System.getenv("RECORD_DECISIONS") != null) {
      Files.write(file, lines);
    }
    assertThat(file).hasContent(String.join("\n", lines));
  }

  /** A script's next loop, which goes in stretches every other time or so. */
  public static Loop after(Loop loop, SplittableRandom random) {
    long stretch = random.nextBoolean() ? random.nextInt(8, 20) : 0;
    return new Loop(loop.end(), loop.end() + random.nextInt(10, 30), stretch);
  }

  /** A short form of stored steps. */
  public static String text(List<OpenSteps> open) {
    return open.stream()
        .map(o -> "%x+%s/%s@%s".formatted(o.start(), o.steps(), o.samples(), o.slot()))
        .collect(Collectors.joining(" ", "[", "]"));
  }
}
