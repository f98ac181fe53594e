package org.estafette.algorithm.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The work that fits into a time. */
final class PaceFitTest {
  private static Pace pace(double step, double fixedShare, int parts) {
    return new Pace(step, fixedShare, parts, 0, true, true, Double.POSITIVE_INFINITY, 0, false);
  }

  @Test
  void theWorkShouldBeTheMostThatFits() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 2000; i++) {
      double fixedShare = random.nextInt(3) == 0 ? random.nextInt(2) : random.nextDouble();
      Pace pace = pace(random.nextDouble(0.1, 10), fixedShare, 1 << random.nextInt(6));
      double seconds = random.nextDouble(4) * pace.step();

      Work work = pace.fit(seconds);

      if (pace.seconds(pace.smallest()) > seconds) {
        assertThat(work).as("%s in %s s", pace, seconds).isNull();
        continue;
      }
      assertThat(work).as("%s in %s s", pace, seconds).isNotNull();
      assertThat(pace.seconds(work)).isLessThanOrEqualTo(seconds);
      assertThat(work.share()).isPositive().isLessThanOrEqualTo(1);
      assertThat(work.batches())
          .as("%s in %s s", pace, seconds)
          .isEqualTo(mostBatches(pace, seconds));
    }
  }

  /** Tries all sizes, with up to one step more than would fit on whole batches. */
  private static double mostBatches(Pace pace, double seconds) {
    double most = 0;
    for (int steps = 1; steps <= seconds / pace.step() + 1; steps++) {
      for (int samples = 1; samples <= pace.parts(); samples++) {
        Work work = new Work(steps, (double) samples / pace.parts());
        most = pace.seconds(work) <= seconds ? Math.max(most, work.batches()) : most;
      }
    }
    return most;
  }

  @Test
  void roundingShouldNotDropWhatFitsExactly() {
    assertThat(pace(0.1, 0, 1).fit(0.3)).isEqualTo(Work.whole(3));
    assertThat(pace(1 / 0.3, 0, 10).fit(1)).isEqualTo(new Work(1, 0.3));
  }

  @Test
  void wholeStepsShouldBePreferredToMoreStepsOnTheSameSamples() {
    assertThat(pace(1, 0, 8).fit(1.1)).isEqualTo(Work.whole(1));
    assertThat(pace(1, 0, 8).fit(1.25)).isEqualTo(new Work(2, 5 / 8.0));
  }

  @Test
  void nothingShouldFitWithoutTimeOrWithoutASpeed() {
    assertThat(pace(1, 0, 8).fit(0)).isNull();
    assertThat(pace(1, 0, 8).fit(-3)).isNull();
    assertThat(pace(Double.NaN, 0, 8).fit(5)).isNull();
  }

  @Test
  void anEndlessTimeShouldNotOverflowTheSteps() {
    assertThat(pace(1e-3, 0, 8).fit(Double.POSITIVE_INFINITY))
        .satisfies(work -> assertThat(work.steps()).isGreaterThan(1_000_000_000));
  }

  @Test
  void aSmallerUsualBatchShouldNotChangeWhatSamplesCost() {
    Pace whole = pace(2, 0.3, 8);
    Pace half = whole.withBatch(0.5);

    assertThat(half.parts()).isEqualTo(4);
    assertThat(half.seconds(new Work(3, 0.75)))
        .isCloseTo(whole.seconds(new Work(3, 0.375)), within(1e-12));
    assertThat(pace(2, 0.3, 1).withBatch(0.5)).isEqualTo(pace(2, 0.3, 1));
  }
}
