package org.estafette.training.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.estafette.notice.Notices;
import org.junit.jupiter.api.Test;

/** When a wait is reported, in virtual time. */
final class LongWaitTest {
  private final List<String> lines = new ArrayList<>();
  private long seconds;
  private final LongWait wait =
      new LongWait(() -> seconds * 1_000_000_000, Notices.asLines(lines::add));

  private void pass(int time, Runnable eachSecond) {
    for (int i = 0; i < time; i++, seconds++) {
      eachSecond.run();
    }
  }

  @Test
  void shouldReportAfterTenSecondsAndThenEverMoreRarely() {
    pass(9, () -> wait.waiting("a worker"));
    pass(60, () -> wait.waiting(""));
    pass(9, () -> wait.waiting("a worker"));
    pass(1000, () -> wait.waiting("the disk"));

    assertThat(lines)
        .containsExactly(
            "waiting   for the disk (10 s so far)",
            "waiting   for the disk (1 min 00 s so far)",
            "waiting   for the disk (6 min 00 s so far)");
  }

  @Test
  void slowStepsShouldBeReportedOnceAndAgainOnlyIfOneHangs() {
    pass(600, () -> wait.working(seconds / 25, "a step"));
    pass(100, () -> wait.working("the last", "a step"));

    assertThat(lines)
        .containsExactly(
            "waiting   for a step (10 s so far)", "waiting   for a step (50 s so far)");
  }
}
