package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.BindException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeActorSystemTest {
  @ParameterizedTest
  @ValueSource(strings = {"Cannot assign requested address", "Can't assign requested address"})
  void anotherMachinesAddressShouldNotPassForAPortInUse(String words) {
    RuntimeException failure = new IllegalStateException(new BindException(words));
    assertThat(NodeActorSystem.explain(failure, "192.0.2.1", 25520, "--port"))
        .hasMessageContaining("192.0.2.1 is not an address of this machine");
  }
}
