package org.estafette.simulation.chaos;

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
      Verdict v = ChaosRun.of(ChaosCase.of(seed).overlapped());
      assertThat(v.good())
          .as(
              "%s%nreplay: mvn test -pl algorithms -am -Dtest=OverlappedChaosTest"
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
      Verdict stableFrom = ChaosRun.of(ChaosCase.of(seed).overlapped().withoutFaults());
      assertThat(stableFrom.good()).as("%s", stableFrom).isTrue();
      // A full mailbox refuses without faults too.
      if (stableFrom.refused().isEmpty()) {
        assertThat(stableFrom.wasted()).as("seed %d", seed).isZero();
      }
    }
  }

  @Test
  void theSameSeedShouldGiveTheSameVerdict() {
    for (long seed = 0; seed < 20; seed++) {
      ChaosCase run = ChaosCase.of(seed).overlapped();
      assertThat(ChaosRun.of(run)).isEqualTo(ChaosRun.of(run));
    }
  }

  @Test
  void overlapShouldNotCostTheResult() {
    double sum = 0;
    int runs = 60;
    for (long seed = 0; seed < runs; seed++) {
      ChaosCase stableFrom = ChaosCase.of(seed).overlapped().withoutFaults();
      sum += ChaosRun.of(ChaosCase.of(seed).overlapped()).loss() / ChaosRun.of(stableFrom).loss();
    }
    assertThat(sum / runs).as("mean loss over that of the undisturbed run").isLessThan(1.1);
  }
}
