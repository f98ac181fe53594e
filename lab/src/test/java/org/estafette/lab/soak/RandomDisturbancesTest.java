package org.estafette.lab.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.training.config.faultplan.FaultPlanReader;
import org.junit.jupiter.api.Test;

/** The seed determines the plan, which contains all required faults. */
class RandomDisturbancesTest {
  private static List<RandomDisturbances.Timed> plan(long seed) {
    return new RandomDisturbances(seed, 3, 4.5).plan(600, 2);
  }

  @Test
  void theSameSeedShouldGiveTheSamePlan() {
    assertThat(plan(7)).isEqualTo(plan(7)).isNotEqualTo(plan(8));
  }

  @Test
  void allWorkersAndTheServerShouldBeKilledTwiceInAPlanOfTenMinutes() {
    for (long seed = 0; seed < 200; seed++) {
      List<Disturbance> all = plan(seed).stream().map(RandomDisturbances.Timed::what).toList();
      assertThat(all).as("seed %s", seed).hasSizeGreaterThan(90);
      for (int worker = 0; worker < 3; worker++) {
        int w = worker;
        assertThat(all.stream().filter(new Disturbance.KillWorker(w)::equals).count())
            .as("seed %s", seed)
            .isGreaterThanOrEqualTo(2);
      }
      assertThat(all.stream().filter(new Disturbance.KillServer()::equals).count())
          .as("seed %s", seed)
          .isGreaterThanOrEqualTo(2);
    }
  }

  @Test
  void timesShouldIncreaseAndStayWithinThePlan() {
    List<RandomDisturbances.Timed> plan = plan(3);
    assertThat(plan).isSortedAccordingTo((a, b) -> Double.compare(a.at(), b.at()));
    assertThat(plan).allMatch(t -> t.at() >= 0 && t.at() < 600);
  }

  @Test
  void injectedFaultsShouldBeValid() {
    IntStream.range(0, 50)
        .mapToObj(RandomDisturbancesTest::plan)
        .flatMap(List::stream)
        .map(RandomDisturbances.Timed::what)
        .filter(Disturbance.Injected.class::isInstance)
        .map(Disturbance.Injected.class::cast)
        .distinct()
        .forEach(a -> assertThat(FaultPlanReader.request(a.json(), 0)).as(a.json()).isNotNull());
  }
}
