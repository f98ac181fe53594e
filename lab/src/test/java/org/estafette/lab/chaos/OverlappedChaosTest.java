package org.estafette.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Random faults while all workers continue before their pushes are answered. */
class OverlappedChaosTest {
  private static final int SEEDS = 200;

  @Test
  void noScheduleOfFaultsShouldViolateAGuaranteeOfOverlappedRuns() {
    Long one = Long.getLong("estafette.seed");
    int takeovers = 0;
    int refused = 0;
    int wasted = 0;
    for (long seed = one == null ? 0 : one; seed < (one == null ? SEEDS : one + 1); seed++) {
      Verdict v = ChaosRun.of(ChaosCases.overlapped(seed));
      assertThat(v.good())
          .as(
              "%s%nreplay: mvn test -pl lab -am -Dtest=OverlappedChaosTest"
                  + " -Dtest.argLine=-Destafette.seed=%d",
              v, seed)
          .isTrue();
      takeovers += v.returns();
      refused += v.refused().values().stream().mapToInt(n -> n).sum();
      wasted += v.wasted();
    }
    if (one == null) {
      assertThat(takeovers).isGreaterThan(SEEDS / 2);
      assertThat(refused).isGreaterThan(SEEDS);
      assertThat(wasted).as("steps that were begun and given up").isGreaterThan(SEEDS);
    }
  }

  @Test
  void noStepsShouldBeWastedWithoutFaults() {
    for (long seed = 0; seed < 50; seed++) {
      Verdict faultFree = ChaosRun.of(ChaosCases.withoutFaults(ChaosCases.overlapped(seed)));
      assertThat(faultFree.good()).as("%s", faultFree).isTrue();
      // A full mailbox refuses without faults too.
      if (faultFree.refused().isEmpty()) {
        assertThat(faultFree.wasted()).as("seed %d", seed).isZero();
      }
    }
  }

  @Test
  void theSameSeedShouldGiveTheSameVerdict() {
    for (long seed = 0; seed < 20; seed++) {
      ChaosCase run = ChaosCases.overlapped(seed);
      assertThat(ChaosRun.of(run)).isEqualTo(ChaosRun.of(run));
    }
  }

  @Test
  void overlapShouldNotWorsenTheResult() {
    double sum = 0;
    int runs = 60;
    for (long seed = 0; seed < runs; seed++) {
      ChaosCase faultFree = ChaosCases.withoutFaults(ChaosCases.overlapped(seed));
      sum += ChaosRun.of(ChaosCases.overlapped(seed)).loss() / ChaosRun.of(faultFree).loss();
    }
    assertThat(sum / runs).as("mean loss over that of the undisturbed run").isLessThan(1.1);
  }
}
