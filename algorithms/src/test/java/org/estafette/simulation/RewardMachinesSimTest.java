package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.estafette.algorithm.Decision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The weights and the staleness of pushes with rewards. Every run takes each step exactly once. */
class RewardMachinesSimTest {
  private static ToyFineTune run(StepTime first) {
    ToyFineTune run = new ToyFineTune(200, first, 0);
    run.rewards = true;
    return run;
  }

  private static ToyFineTune run() {
    return run(StepTime.constant(1));
  }

  private static long expired(ToyFineTune run) {
    return run.log.stream().filter(line -> line.contains("EXPIRED")).count();
  }

  private static List<Double> weightsOfSecond(ToyFineTune run) {
    return run.applied.stream()
        .filter(push -> push.header().sender().slot() == 1)
        .map(Decision.Applied::weight)
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"3, 1, 0.5", "24, 1, 0.2", "4, 0.15, 0.625"})
  void theWeightShouldFallWithTheRootOfTheStepsDownToTheMean(
      int others, double speed, double weight) {
    ToyFineTune run = run();
    for (int i = 0; i < others; i++) {
      run.with(speed, 0);
    }
    run.seconds();
    assertThat(weightsOfSecond(run).get(3)).isCloseTo(weight, within(1e-9));
    assertThat(expired(run)).isZero();
  }

  @Test
  void aRoundThatWasSleptThroughShouldExpireAndTheWorkerGoOn() {
    ToyFineTune run = run().with((round, steps) -> steps * (round == 10 ? 40 : 1), 0);
    run.seconds();
    assertThat(expired(run)).isOne();
    assertThat(run.applied).allMatch(push -> push.staleness() <= 2);
    assertThat(run.steps[1]).isGreaterThan(70);
  }

  @Test
  void aMachineBeyondTheBoundShouldWaitRatherThanWorkInVain() {
    ToyFineTune run = run().with(0.04, 0);
    assertThat(run.seconds()).isEqualTo(200);
    assertThat(expired(run)).isBetween(1L, 2L);
    assertThat(run.whyUnused).anyMatch(why -> why.contains("25.0 times as long"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneThatMustTrainShouldOnlyWeighLess(boolean ownData) {
    ToyFineTune run = run().with(0.04, 0);
    run.usesAll = !ownData;
    run.withOwnData = ownData ? 1 : -1;
    run.seconds();
    assertThat(expired(run)).isZero();
    assertThat(weightsOfSecond(run).get(3)).isCloseTo(8 / 25.0, within(0.02));
  }

  @Test
  void stepsWithoutABackwardPassShouldNotMakeAnotherMachineLookTooSlow() {
    ToyFineTune run = run((round, steps) -> steps * (round % 2 == 0 ? 0.5 : 1.2)).with(0.15, 0);
    ToyFineTune unsmoothed =
        run((round, steps) -> steps * (round % 2 == 0 ? 0.5 : 1.2)).with(0.15, 0);
    unsmoothed.rewards = false;
    unsmoothed.seconds();
    assertThat(0.15 * run.seconds()).isCloseTo(run.steps[1], within(2.0));
    assertThat(unsmoothed.steps[1]).isLessThan(run.steps[1] / 2);
  }

  @Test
  void longRoundsOverASlowLinkShouldNotMakeTheOthersPushesExpire() {
    ToyFineTune run = new ToyFineTune(2000, StepTime.constant(1), 0).with(1, 60);
    run.rewards = true;
    run.seconds();
    assertThat(run.steps[1]).isGreaterThan(300);
    assertThat(run.log)
        .noneMatch(line -> line.contains("EXPIRED") && line.contains("sender=worker-0"));
  }

  @ParameterizedTest
  @CsvSource({"0.003, 0.2", "0.05, 0.2", "0.12, 7", "0.2, 30", "1, 16", "1, 320", "3, 50"})
  void aSecondMachineShouldNeitherDelayTheEndNorKeepExpiring(double speed, double exchange) {
    ToyFineTune run = new ToyFineTune(1000, StepTime.constant(1), 0).with(speed, exchange);
    run.rewards = true;
    assertThat(run.seconds()).isLessThan(1000 / 0.98);
    assertThat(expired(run)).isLessThanOrEqualTo(6);
  }
}
