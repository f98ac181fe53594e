package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.estafette.actor.protocol.RunDescription;
import org.estafette.channel.Endpoint;
import org.estafette.fault.Fault;
import org.estafette.training.fault.NodeFaults;
import org.junit.jupiter.api.Test;

final class JoinedRunTest {
  private static RunDescription run(long number) {
    Endpoint nowhere = new Endpoint("guest", "", 1, null);
    return new RunDescription(number, 1, "", nowhere, null, "", "", "", number, false);
  }

  @Test
  void anIsolationShouldHoldANodeBackOnlyFromItsOwnRun() {
    NodeFaults faults = new NodeFaults("n1");
    faults.begin(1, new Fault.Isolate("n1", 3600), 3600, 0);
    try (JoinedRun joined = JoinedRun.repeatedly(true)) {
      joined.faults(1, faults);

      assertThatThrownBy(() -> joined.checkHealed(run(1))).hasMessageContaining("isolates");
      joined.checkHealed(run(2));
      assertThat(joined.isolated()).isFalse();
    }
  }
}
