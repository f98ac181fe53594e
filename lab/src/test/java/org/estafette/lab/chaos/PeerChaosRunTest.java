package org.estafette.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.Refusal;
import org.estafette.history.Violation.Guarantee;
import org.junit.jupiter.api.Test;

/** Random faults without a server; {@code -Dtest.argLine=-Destafette.seed=N} replays one. */
class PeerChaosRunTest {
  private static final int SEEDS = 4 * PeerScenario.ALL.size();

  @Test
  void noScheduleOfFaultsShouldViolateAGuarantee() {
    Long one = Long.getLong("estafette.seed");
    int faults = 0;
    int rejoined = 0;
    Set<Refusal> reasons = EnumSet.noneOf(Refusal.class);
    Map<Guarantee, Long> held = new EnumMap<>(Guarantee.class);
    for (long seed = one == null ? 0 : one; seed < (one == null ? SEEDS : one + 1); seed++) {
      Verdict v = PeerChaosRun.of(seed);
      assertThat(v.good())
          .as(
              "%s%nreplay: mvn test -pl lab -am -Dtest=PeerChaosRunTest"
                  + " -Dtest.argLine=-Destafette.seed=%d",
              v, seed)
          .isTrue();
      faults += v.faults();
      rejoined += v.returns();
      reasons.addAll(v.refused().keySet());
      v.checks().forEach((guarantee, n) -> held.merge(guarantee, n, Long::sum));
    }
    if (one == null) {
      // Runs without faults, or checkers that have nothing to check, would prove nothing.
      assertThat(faults).isGreaterThan(10 * SEEDS);
      assertThat(rejoined).isGreaterThan(SEEDS);
      assertThat(reasons)
          .contains(
              Refusal.DUPLICATE,
              Refusal.OLD_EPOCH,
              Refusal.DIVERGED,
              Refusal.ROUND_OVER,
              Refusal.RUN_OVER);
      assertThat(held)
          .containsKeys(
              Guarantee.APPLIED_AT_MOST_ONCE,
              Guarantee.UNALTERED,
              Guarantee.ACCOUNTED_FOR,
              Guarantee.VERSIONS_INCREASE,
              Guarantee.PARAMETERS_ARE_THE_REPLAY,
              Guarantee.EPOCHS_FENCE,
              Guarantee.SUPERSEDED_BY_NEWER,
              Guarantee.COUNTED_ONCE,
              Guarantee.ALL_COUNTED,
              Guarantee.SUMS_OF_CONTRIBUTIONS,
              Guarantee.MASS_CONSERVED,
              Guarantee.WEIGHTS_POSITIVE,
              Guarantee.MEAN_CONSERVED,
              Guarantee.CORRECTIONS_CANCEL)
          .allSatisfy((guarantee, n) -> assertThat(n).as("%s", guarantee).isGreaterThan(50));
    }
  }

  @Test
  void theSameSeedShouldGiveTheSameVerdict() {
    for (long seed = 0; seed < PeerScenario.ALL.size(); seed += 2) {
      assertThat(PeerChaosRun.of(seed)).isEqualTo(PeerChaosRun.of(seed));
    }
  }
}
