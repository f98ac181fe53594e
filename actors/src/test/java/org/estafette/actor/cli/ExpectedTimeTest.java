package org.estafette.actor.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExpectedTimeTest {
  /**
   * Steps of 200 tokens: the first two take 20 s each and the others 2 s, after 30 s of loading.
   */
  private static List<String> lines(long stepsBefore, long budget) {
    ExpectedTime expected = new ExpectedTime();
    List<String> lines = new ArrayList<>();
    for (int second = 0; second < 200; second++) {
      long steps = stepsBefore + (second < 70 ? Math.max(0, second - 30) / 20 : (second - 66) / 2);
      expected.next(second, steps, Math.min(budget, 200 * steps), budget).ifPresent(lines::add);
    }
    return lines;
  }

  @Test
  void shouldSayOnceWhatTheStepsAfterTheFirstOnesPredict() {
    assertThat(lines(0, 61_000))
        .containsExactly(
            "  time      about 10 min more, plus validation, at the 100 tokens/s of the last 3"
                + " steps");
  }

  @Test
  void aResumedRunShouldMeasureOnlyItsOwnSteps() {
    assertThat(lines(280, 61_000))
        .singleElement()
        .asString()
        .contains("40 s more", " 100 tokens/s");
  }

  @Test
  void aRunThatIsOverByThenShouldGetNoLine() {
    assertThat(lines(0, 1000)).isEmpty();
  }
}
