package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings that say which side of a partition survives. */
@Timeout(60)
@Tag("system")
final class SurvivorsTest {
  private static final RunConfig OLDEST =
      ConfigReader.read(
          null,
          Map.of(
              "cluster.survivors",
              "oldest",
              "cluster.failure-detection",
              "quick",
              "security.open",
              "true"));

  @Test
  void aNodeShouldJoinWithoutTheSurvivorsSetting() {
    RunConfig usual = ConfigReader.read(null, Map.of("security.open", "true"));
    try (Node launcher = LauncherRole.start(OLDEST, OLDEST.network().cluster().port())) {
      ActorSystem<Void> node =
          NodeActorSystem.start(Behaviors.empty(), usual, "127.0.0.1", 0, List.of("worker"));
      try {
        Cluster cluster = Cluster.get(node);
        cluster
            .manager()
            .tell(
                new JoinSeedNodes(
                    List.of(AddressFromURIString.parse("akka://estafette@" + launcher.address()))));
        await()
            .atMost(Duration.ofSeconds(30))
            .until(() -> cluster.selfMember().status() == MemberStatus.up());
      } finally {
        NodeActorSystem.end(node);
      }
    }
  }

  @Test
  void byDefaultTheCoordinatorsSideShouldSurvive() {
    ActorSystem<Void> node =
        NodeActorSystem.start(
            Behaviors.empty(),
            ConfigReader.read(null, Map.of("security.open", "true")),
            "127.0.0.1",
            0,
            List.of("worker"));
    try {
      assertThat(Downing.enabled(node)).isTrue();
      assertThat(Downing.patience(node)).isEqualTo(Duration.ofSeconds(20));
    } finally {
      NodeActorSystem.end(node);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "cluster.survivors, majority",
    "akka.cluster.split-brain-resolver.active-strategy, down-all"
  })
  void aChosenStrategyShouldBeLeftToAkka(String key, String value) {
    ActorSystem<Void> node =
        NodeActorSystem.start(
            Behaviors.empty(),
            ConfigReader.read(null, Map.of(key, value, "security.open", "true")),
            "127.0.0.1",
            0,
            List.of("worker"));
    try {
      assertThat(Downing.enabled(node)).isFalse();
      assertThat(
              node.settings()
                  .config()
                  .getDuration("akka.cluster.split-brain-resolver.stable-after"))
          .isEqualTo(Duration.ofSeconds(20));
    } finally {
      NodeActorSystem.end(node);
    }
  }

  /** Members that come and go would otherwise end all nodes, those that restart the others too. */
  @Test
  void noInstabilityShouldEndTheOldestNode() {
    ActorSystem<Void> node =
        NodeActorSystem.start(Behaviors.empty(), OLDEST, "127.0.0.1", 0, List.of("worker"));
    try {
      assertThat(node.settings().config().getConfig("akka.cluster.split-brain-resolver"))
          .satisfies(resolver -> {
            assertThat(resolver.getString("down-all-when-unstable")).isEqualTo("off");
            assertThat(resolver.getString("active-strategy")).isEqualTo("keep-oldest");
            assertThat(resolver.getDuration("stable-after")).isEqualTo(Duration.ofSeconds(2));
          });
    } finally {
      NodeActorSystem.end(node);
    }
  }
}
