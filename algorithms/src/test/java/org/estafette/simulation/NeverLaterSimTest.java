package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Further machines end a fine-tune sooner or wait, but do not delay it. */
class NeverLaterSimTest {
  private static final double NEVER_BELOW = 0.98;

  @ParameterizedTest
  @CsvSource({"0.003, 0.2", "0.05, 0.2", "0.2, 4", "1, 16", "1, 320", "3, 50"})
  void aSecondMachineShouldNotDelayTheEndWheneverItJoinsOrLeaves(double speed, double exchange) {
    for (int budget : new int[] {120, 500}) {
      double limit = new ToyFineTune(budget).seconds() / NEVER_BELOW;
      for (double share : new double[] {0, 0.2, 0.8, 0.95, 1}) {
        double at = share * budget;
        assertThat(new ToyFineTune(budget).with(speed, exchange).joining(1, at).seconds())
            .as("%d steps, joining at %s", budget, share)
            .isLessThan(limit);
        assertThat(new ToyFineTune(budget).with(speed, exchange).leaving(1, at + 1).seconds())
            .as("%d steps, leaving at %s", budget, share)
            .isLessThan(limit);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.003, 0.02, 0.05})
  void norShouldOneThatTrainsHoweverSlowItIs(double speed) {
    for (int budget = 120; budget < 140; budget++) {
      ToyFineTune run = new ToyFineTune(budget).with(speed, 0.2);
      run.usesAll = true;
      assertThat(run.seconds()).isLessThan(new ToyFineTune(budget).seconds() / NEVER_BELOW);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 8, 16})
  void equalMachinesShouldAllTrainAndFinishTogether(int machines) {
    ToyFineTune run = new ToyFineTune(120, StepTime.constant(1), 0);
    for (int i = 1; i < machines; i++) {
      run.with(1, 0);
    }
    assertThat(run.seconds()).isEqualTo(Math.ceilDiv(120, machines));
    assertThat(run.repeated).isZero();
  }

  @Test
  void unequalMachinesShouldEndAsSoonAsIsPossible() {
    for (int budget = 120; budget < 127; budget++) {
      ToyFineTune run = new ToyFineTune(budget, StepTime.constant(1), 0).with(0.5, 0).with(0.25, 0);
      int least = 0;
      while (least + least / 2 + least / 4 < budget) {
        least++;
      }
      assertThat(run.seconds()).isEqualTo(least);
      assertThat(run.repeated).isZero();
    }
  }

  @Test
  void noisyTimesShouldRarelyMakeARoundRepeated() {
    int repeated = 0;
    for (int seed = 0; seed < 30; seed++) {
      ToyFineTune run = new ToyFineTune(120).with(1, 1).with(1, 1).with(1, 1);
      run.jitter = 0.1;
      run.seed = seed;
      run.seconds();
      repeated += run.repeated;
    }
    assertThat(repeated).isLessThanOrEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({"0.003, 0.2", "0.05, 0.2", "1, 320"})
  void aWorkerWhoseCompanyAddsNothingShouldHaveTheLongRoundsOfALoneOne(
      double speed, double exchange) {
    // In rounds of one step, it would spend 9 % of its time on exchanges.
    double alone = new ToyFineTune(500, StepTime.constant(1), 0.09).seconds();
    assertThat(new ToyFineTune(500, StepTime.constant(1), 0.09).with(speed, exchange).seconds())
        .isLessThan(alone / NEVER_BELOW);
  }

  @Test
  void aMachineThatAddsLittleShouldWaitUnlessItMustTrain() {
    ToyFineTune tuned = new ToyFineTune(500).with(0.05, 0.2);
    ToyFineTune all = new ToyFineTune(500).with(0.05, 0.2);
    all.usesAll = true;
    ToyFineTune site = new ToyFineTune(500).with(0.05, 0.2);
    site.withOwnData = 1;
    tuned.seconds();
    all.seconds();
    site.seconds();
    assertThat(tuned.steps[1]).isBetween(1, 4);
    assertThat(all.steps[1]).isGreaterThan(20);
    assertThat(site.steps[1]).isGreaterThan(20);
  }

  @ParameterizedTest
  @CsvSource({
    "0.05, 0.2, its step takes 20.0 times .*a GPU or more free cores would help",
    "0.003, 0.2, its round is not back after .*",
    "1, 45, the others will be done .*a faster link would help"
  })
  void theServerShouldKnowWhyItDoesNotUseAMachine(double speed, double exchange, String why) {
    ToyFineTune run = new ToyFineTune(120).with(speed, exchange);
    run.seconds();
    assertThat(run.whyUnused).anyMatch(said -> said.matches(why));
  }

  @Test
  void itShouldSayNothingOfAMachineThatOnlyWaitsForTheEnd() {
    ToyFineTune run = new ToyFineTune(120).with(0.2, 1);
    run.seconds();
    assertThat(run.whyUnused).containsExactly("");
  }

  @Test
  void aWaitingMachineShouldNotBeSentModelsHoweverOftenItAsks() {
    ToyFineTune patient = new ToyFineTune(200).with(0.05, 0.2);
    ToyFineTune asking = new ToyFineTune(200).with(0.05, 0.2);
    asking.timeout = 5;
    assertThat(asking.seconds()).isEqualTo(patient.seconds());
    assertThat(asking.answerBytes).isPositive().isEqualTo(patient.answerBytes);
  }

  @Test
  void aSlowStepOfTheFastMachineShouldNotEndTheWait() {
    StepTime uneven = (round, steps) -> steps * (round % 7 == 0 ? 4 : 1);
    ToyFineTune run = new ToyFineTune(500, uneven, 0).with(0.04, 10);
    run.seconds();
    assertThat(run.steps[1]).isLessThanOrEqualTo(4);
  }

  @Test
  void aWaitingMachineShouldTrainAgainWhenTheOtherSlowsDown() {
    StepTime slower = (round, steps) -> steps * (round < 100 ? 1 : 4);
    ToyFineTune run = new ToyFineTune(200, slower, 0).with(0.05, 0);
    run.seconds();
    assertThat(run.steps[1]).isGreaterThan(15);
  }

  @Test
  void aWaitingMachineShouldTakeOverWhenTheOtherLeaves() {
    ToyFineTune run = new ToyFineTune(120).with(0.05, 0).leaving(0, 100);
    assertThat(run.seconds()).isEqualTo(100 + 20 * (run.steps[1] - 2));
  }

  /** Two to five workers; the last one falls silent in that round. */
  private static ToyFineTune random(long seed, long silentRound) {
    SplittableRandom random = new SplittableRandom(seed);
    ToyFineTune run = new ToyFineTune(random.nextInt(20, 120));
    for (int more = random.nextInt(4); more >= 0; more--) {
      double step = Math.exp(random.nextDouble(-1.5, 3));
      long silent = more == 0 ? silentRound : Long.MAX_VALUE;
      run.with(
          (round, steps) -> round < silent ? steps * step : 1e9,
          Math.exp(random.nextDouble(-3, 2)));
    }
    run.seed = seed;
    run.jitter = 0.1;
    run.usesAll = random.nextBoolean();
    run.averages = random.nextBoolean();
    // A simulation that has overlapped cannot be resumed.
    run.overlapAbove =
        silentRound != Long.MAX_VALUE && random.nextBoolean() ? 0.1 : Double.POSITIVE_INFINITY;
    return run;
  }

  @Test
  void everyRunShouldEndWithEachStepOnceAlthoughAWorkerFallsSilent() {
    for (int seed = 0; seed < 300; seed++) {
      assertThat(random(seed, 1 + seed % 5).seconds()).as("seed %d", seed).isLessThan(300);
    }
  }

  @Test
  void aResumedRunShouldDecideTheSameBitForBit() {
    int resumes = 0;
    for (int seed = 0; seed < 40; seed++) {
      ToyFineTune whole = random(seed, Long.MAX_VALUE);
      ToyFineTune resumed = random(seed, Long.MAX_VALUE);
      resumed.resumeEvery = 1 + seed % 7;
      whole.seconds();
      resumed.seconds();
      for (int i = 0; i < whole.log.size(); i++) {
        assertThat(resumed.log.get(i)).as("seed %d", seed).isEqualTo(whole.log.get(i));
      }
      resumes += resumed.resumes;
    }
    assertThat(resumes).isGreaterThan(500);
  }

  @Test
  void aFastMachineShouldNotWaitForHavingTheSlotOfASlowOne() {
    ToyFineTune run = new ToyFineTune(300).with(0.02, 0).restarting(1, 110);
    assertThat(run.seconds()).isLessThan(210);
  }

  @Test
  void aLoneWorkerShouldLeaveStepsForOneThatJoins() {
    // Alone, it has rounds of 16 steps.
    ToyFineTune run = new ToyFineTune(17, StepTime.constant(1), 0.25).with(1, 0.25).joining(1, 2);
    run.seconds();
    assertThat(run.steps[1]).isGreaterThanOrEqualTo(7);
  }

  @Test
  void aWaitingMachineShouldTakeOverWhenTheOtherHangs() {
    StepTime hangs = (round, steps) -> round < 100 ? steps : 1e9;
    assertThat(new ToyFineTune(120, hangs, 0).with(0.05, 0).seconds()).isLessThan(120 + 19 * 20);
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 60, 285", "50, 50, 170, 340", "1, 2, 15, 345"})
  void aMachineThatWasSlowForAMomentShouldTrainAgain(int from, int to, int slow, int within) {
    StepTime time = (round, steps) -> round >= from && round <= to ? slow : steps;
    assertThat(new ToyFineTune(500, StepTime.constant(1), 0).with(time, 0).seconds())
        .isLessThan(within);
  }
}
