package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import java.net.BindException;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.junit.jupiter.api.Test;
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

  @Test
  void anInterruptShouldWaitUntilTheSystemHasStarted() {
    RunConfig config = ConfigReader.read(null, Map.of());
    Thread.currentThread().interrupt();
    ActorSystem<?> system = NodeActorSystem.startAlone(Behaviors.empty(), config);

    assertThat(Thread.interrupted()).isTrue();
    NodeActorSystem.end(system);
  }
}
