package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.actor.discovery.JoinException;
import org.estafette.device.DeviceLostException;
import org.junit.jupiter.api.Test;

final class RejoiningNodeTest {
  /** In the same process every round on that GPU would fail. */
  @Test
  void shouldNotRejoinWithAGpuThatIsLost() {
    RuntimeException lost = new DeviceLostException(new IllegalStateException("error 700"));
    assertThat(RejoiningNode.isPermanent(new IllegalStateException("node-a cannot train", lost)))
        .isTrue();
    assertThat(RejoiningNode.isPermanent(JoinException.temporary("the coordinator is gone")))
        .isFalse();
  }
}
