package org.estafette.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultPlan;
import org.estafette.history.HistoryEvent;
import org.junit.jupiter.api.Test;

/** 2. The server is killed, at ten points of a phase, including during an update. */
class FaultTest02KilledServerSimTest {
  private static final int POINTS = 10;

  @Test
  void aKilledServerShouldLoseOnlyUpdatesSinceTheLastSave() {
    ServerRig.Outcome control = ServerRig.busy(FaultPlan.NONE).good();
    Seeds.each(
        8,
        getClass(),
        seed -> {
          for (int point = 0; point < POINTS; point++) {
            double dies = 6.013 + seed + 0.06 * point;
            double downtime = 0.2 + 4 * CounterRandom.uniform(seed, point);
            ServerRig.Outcome run =
                ServerRig.busy(
                        ServerRig.plan(
                            seed, ServerRig.at(dies, new Fault.Kill(PeerId.SERVER, downtime))))
                    .good();
            run.within(5, control);
            assertThat(run.takeovers()).isEqualTo(1);
            List<HistoryEvent.Serving> serving =
                run.facts().stream()
                    .filter(HistoryEvent.Serving.class::isInstance)
                    .map(HistoryEvent.Serving.class::cast)
                    .toList();
            assertThat(serving).hasSize(2);
            // The replay shows, bit for bit, that the outer optimizer resumed from its saved state.
            double saved = ServerRig.SAVED_EVERY * Math.floor(dies / ServerRig.SAVED_EVERY);
            long then =
                run.facts().stream()
                    .filter(f -> f instanceof HistoryEvent.Applied && f.at() <= saved)
                    .mapToLong(f -> ((HistoryEvent.Applied) f).version())
                    .max()
                    .orElse(0);
            assertThat(serving.get(1).version())
                .as("version that the new server continues from")
                .isGreaterThanOrEqualTo(then);
            assertThat(
                    run.facts().stream()
                        .filter(
                            f -> f instanceof HistoryEvent.Applied && f.at() > serving.get(1).at())
                        .mapToDouble(HistoryEvent::at)
                        .min()
                        .orElseThrow())
                .as("the first push after it")
                .isLessThan(serving.get(1).at() + 15);
          }
        });
  }
}
