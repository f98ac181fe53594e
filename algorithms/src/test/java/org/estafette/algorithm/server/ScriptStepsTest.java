package org.estafette.algorithm.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.junit.jupiter.api.Test;

final class ScriptStepsTest {
  private static final double QUICK = 0.0078125;

  private final Policies policies = Policies.asynchronous(TwoWorkers.plan(1000, true), null);
  private final KnownWorkers workers = policies.workers();
  private final ScriptSteps steps =
      new ScriptSteps(TwoWorkers.plan(1000, false), policies.budget().coordinator, workers);

  private KnownWorker join(int slot) {
    PeerId id = PeerId.worker(slot);
    KnownWorker worker = workers.add(id);
    worker.join();
    worker.timings.pulled(new Pull(new Header(1, id, 1, 1, 1, 0, 0), 0.5, false));
    return worker;
  }

  @Test
  void roundsShouldGrowOnlyWhileAllOthersAreTooSlow() {
    join(0);
    KnownWorker other = join(1);
    assertThat(steps.exchangeCost(QUICK)).isEqualTo(QUICK);

    other.participation.setAside(true);
    assertThat(steps.exchangeCost(QUICK)).isEqualTo(10 * QUICK);
    assertThat(steps.exchangeCost(2)).as("an exchange whose rounds are long already").isEqualTo(2);

    other.leave();
    assertThat(steps.exchangeCost(QUICK)).as("between two loops").isEqualTo(QUICK);
  }
}
