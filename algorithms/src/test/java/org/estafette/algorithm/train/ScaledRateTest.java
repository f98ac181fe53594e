package org.estafette.algorithm.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.estafette.algorithm.schedule.WarmupCosine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScaledRateTest {
  private static final LearningRate COSINE = new WarmupCosine(120, 4, 1, 0);

  private static TrainOrder round(double position, double workers) {
    return new TrainOrder(3, 0, 0, position, workers);
  }

  @Test
  void aWorkerThatIsAloneShouldFollowItsSchedule() {
    for (int step = 0; step < 120; step++) {
      assertThat(new ScaledRate(COSINE, 2).at(round(0, 1), step)).isEqualTo(COSINE.at(step));
    }
  }

  @ParameterizedTest
  @CsvSource({"2, 1.3333", "4, 1.6", "8, 1.7778", "1e6, 2"})
  void thePeakShouldGrowWithTheWorkersTowardsTheHighestRate(double workers, double peak) {
    LearningRate rate = new ScaledRate(LearningRate.constant(1), 2);
    assertThat(rate.at(round(0, workers), 0)).isCloseTo(peak, within(1e-4));
  }

  @Test
  void aLowRateShouldGrowInProportionToTheWorkers() {
    LearningRate rate = new ScaledRate(LearningRate.constant(1e-4), 2);
    assertThat(rate.at(round(0, 8), 0)).isCloseTo(8e-4, within(1e-6));
  }

  @ParameterizedTest
  @CsvSource({"1, 2, 1", "1, 8, 0.01", "3, 5, 0.4"})
  void aRoundForFewerWorkersShouldGoAsFarAsOneForAll(double planned, double now, double alone) {
    ScaledRate rate = new ScaledRate(LearningRate.constant(alone), 2);
    double taken = rate.at(round(0, planned), 0);
    assertThat(taken / rate.workersToAverage(taken, planned, now))
        .isCloseTo(rate.at(round(0, now), 0) / now, within(1e-12));
  }

  @Test
  void theFirstAndTheLastStepOfManyWorkersShouldCount() {
    LearningRate rate = new ScaledRate(COSINE, 2);
    assertThat(rate.at(round(0, 8), 0)).isGreaterThan(0.5);
    assertThat(rate.at(round(119, 8), 0)).isGreaterThan(COSINE.at(112));
  }
}
