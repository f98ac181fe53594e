package org.estafette.algorithm.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.junit.jupiter.api.Test;

/** A crowd shares a batch of eight samples, of which the fastest machine takes at least two. */
final class SharedBatchTest {
  private static final double STEP = 10;
  private static final double NOW = 1000;

  private static double samplesOfFastest(FakeWorker... others) {
    Roster roster =
        Scheduler.ofServer(
                Timing.DEADLINE,
                new LocalSteps.ByCost(1, 0.3),
                new BatchSize(8, 1, 2),
                new OptimizerLimits(1, 8, false),
                0.25)
            .roster();
    roster.replan(
        Stream.concat(Stream.of(new FakeWorker(STEP)), Stream.of(others)).toList(), 1000, NOW);
    return 8 * roster.plan().share();
  }

  @Test
  void anEqualMachineShouldCutTheBatchToTheLeast() {
    assertThat(samplesOfFastest()).isEqualTo(8);
    assertThat(samplesOfFastest(new FakeWorker(STEP))).isEqualTo(2);
  }

  @Test
  void slowMachinesShouldLeaveTheFastestMostOfItsBatch() {
    FakeWorker slow = new FakeWorker(7 * STEP);
    assertThat(samplesOfFastest(slow, slow, slow, slow)).isEqualTo(7);
  }

  @Test
  void aMachineWhoseFirstRoundIsOutShouldCountOnlyWhileItMayBeFast() {
    assertThat(samplesOfFastest(new FakeWorker(Double.NaN).begins(NOW - 3))).isEqualTo(2);
    assertThat(samplesOfFastest(new FakeWorker(Double.NaN).begins(NOW - 100))).isEqualTo(8);
  }

  @Test
  void aMachineOfWhichNothingIsExpectedShouldNotCount() {
    FakeWorker suspect = new FakeWorker(STEP);
    suspect.suspect = true;
    assertThat(samplesOfFastest(suspect)).isEqualTo(8);
  }
}
