package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A run by epochs with a worker that has its own data. The toy checks the run's samples. */
final class ExtraStepsSimTest {
  private static final int STEPS = 120;

  private static ToyFineTune run(double speed, double exchange) {
    ToyFineTune run = new ToyFineTune(STEPS).with(speed, exchange);
    run.withOwnData = 1;
    run.extraSteps = true;
    return run;
  }

  @ParameterizedTest
  @CsvSource({"0.1, 0.02, 5", "1, 0.02, 60", "1, 3, 30", "40, 0.02, 100", "40, 2, 60"})
  void bothKindsOfDataShouldBeTakenOnceWhateverTheSpeeds(double speed, double exchange, int least) {
    for (int seed = 0; seed < 5; seed++) {
      ToyFineTune run = run(speed, exchange);
      run.seed = seed;
      run.jitter = 0.2;

      assertThat(run.seconds()).isLessThan(1.3 * STEPS);
      assertThat(run.ownSteps).hasSizeBetween(least, 3 * STEPS / 2);
      assertThat(run.ownSteps).isEqualTo(LongStream.range(0, run.ownSteps.size()).boxed().toList());
    }
  }

  @Test
  void theRunsDataShouldOutlastTheFastestWorkerThatHasIt() {
    ToyFineTune run = run(1, 0.02).with(0.02, 0.02).leaving(0, 30);
    run.seconds();
    assertThat(run.steps[0] + run.steps[2]).isEqualTo(STEPS);
  }
}
