package org.estafette.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.Refusal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random faults over many schedules; {@code -Dtest.argLine=-Destafette.seed=N} replays one. */
class ChaosRunTest {
  private static final int SEEDS = 200;
  private static final Map<Long, Verdict> VERDICTS = new HashMap<>();

  /** All tests look at the same runs. */
  private static Verdict disturbed(long seed) {
    return VERDICTS.computeIfAbsent(seed, ChaosRun::of);
  }

  @Test
  void noScheduleOfFaultsShouldViolateAGuarantee() {
    Long one = Long.getLong("estafette.seed");
    int takeovers = 0;
    int faults = 0;
    Set<Refusal> reasons = EnumSet.noneOf(Refusal.class);
    for (long seed = one == null ? 0 : one; seed < (one == null ? SEEDS : one + 1); seed++) {
      Verdict v = disturbed(seed);
      assertThat(v.good())
          .as(
              "%s%nreplay: mvn test -pl lab -am -Dtest=ChaosRunTest"
                  + " -Dtest.argLine=-Destafette.seed=%d",
              v, seed)
          .isTrue();
      takeovers += v.returns();
      faults += v.faults();
      reasons.addAll(v.refused().keySet());
    }
    if (one == null) {
      // Runs without faults would prove nothing.
      assertThat(faults).isGreaterThan(10 * SEEDS);
      assertThat(takeovers).isGreaterThan(SEEDS);
      assertThat(reasons)
          .contains(
              Refusal.DUPLICATE,
              Refusal.OLD_EPOCH,
              Refusal.OLD_INCARNATION,
              Refusal.NOT_FINITE,
              Refusal.QUARANTINED,
              Refusal.BACKLOG);
    }
  }

  @Test
  void theSameSeedShouldGiveTheSameVerdict() {
    for (long seed = 0; seed < 20; seed++) {
      assertThat(ChaosRun.of(seed)).isEqualTo(disturbed(seed));
    }
  }

  @Test
  @Tag("nightly")
  void faultsShouldCostTimeButNotWorsenTheResult() {
    int runs = 200;
    double sum = 0;
    double worst = 0;
    for (long seed = 0; seed < runs; seed++) {
      Verdict faultFree = ChaosRun.of(ChaosCases.withoutFaults(ChaosCase.of(seed).encoded()));
      assertThat(faultFree.refused())
          .as("a healthy run, seed %d", seed)
          .doesNotContainKeys(Refusal.NORM_TOO_LARGE, Refusal.QUARANTINED, Refusal.DIVERGED);
      double ratio = disturbed(seed).loss() / faultFree.loss();
      sum += ratio;
      worst = Math.max(worst, ratio);
    }
    assertThat(sum / runs).as("mean loss over that of the undisturbed run").isLessThan(1.05);
    // With heterogeneous shards the last iterate oscillates, by an amount that varies between runs.
    assertThat(worst).as("largest loss over that of the undisturbed run").isLessThan(1.5);
  }

  @Test
  void runsWithRewardsShouldTrainOnEachStepOnceWithoutFalseAlarms() {
    for (long seed = 0; seed < 40; seed++) {
      Verdict v = ChaosRun.withRewards(seed);
      assertThat(v.good()).as("%s", v).isTrue();
      assertThat(v.refused())
          .as("%s", v)
          .doesNotContainKeys(Refusal.NORM_TOO_LARGE, Refusal.ONLY_ZEROS, Refusal.WRONG_DIRECTION);
    }
  }

  @Test
  void errorFeedbackShouldNotPileUpInQuarantine() {
    assertThat(ChaosRun.withRewards(180).refused())
        .containsKey(Refusal.QUARANTINED)
        .doesNotContainKey(Refusal.NORM_TOO_LARGE);
  }
}
