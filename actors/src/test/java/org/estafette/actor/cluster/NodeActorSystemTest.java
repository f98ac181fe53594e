package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import java.net.BindException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.actor.chaos.RemotingCut;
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberShouldRunAkkasTestModeUnlessItsOwnerRefusesFaults(boolean refuses) {
    Map<String, String> own = new HashMap<>(Map.of("security.open", "true"));
    if (refuses) {
      own.put("faults.enabled", "false");
    }
    RunConfig config = ConfigReader.read(null, own);
    ActorSystem<?> system =
        NodeActorSystem.start(
            Behaviors.empty(), config, "127.0.0.1", 0, List.of(WorkerRole.clusterRole("n1")));
    NodeActorSystem.end(system);

    assertThat(system.settings().config().getBoolean(RemotingCut.SWITCH)).isEqualTo(!refuses);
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
