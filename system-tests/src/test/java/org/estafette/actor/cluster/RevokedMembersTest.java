package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.invitation.NodeKeys;
import org.estafette.training.security.KeyFolderGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member goes when its invitation does. */
@Timeout(120)
@Tag("system")
final class RevokedMembersTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  @TempDir Path dir;
  private final List<ActorSystem<?>> systems = new ArrayList<>();

  @AfterEach
  void end() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(NodeActorSystem::end);
  }

  private ActorSystem<?> start(Path keys) {
    RunConfig config =
        ConfigReader.read(null, Map.of("security.keys", ConfigUtil.quoteString(keys.toString())));
    systems.add(NodeActorSystem.start(Behaviors.empty(), config, "127.0.0.1", 0, List.of()));
    return systems.getLast();
  }

  private static List<Integer> upPorts(ActorSystem<?> system) {
    return NodeActorSystem.members(system)
        .filter(m -> m.status().equals(MemberStatus.up()))
        .map(RevokedMembersTest::port)
        .toList();
  }

  private static int port(Member member) {
    return member.address().getPort().orElseThrow();
  }

  @Test
  void shouldRemoveOnlyTheMemberWithThatInvitation() throws Exception {
    Path keys = dir.resolve("keys");
    KeyFolderGenerator.createForCluster(keys);
    SecuritySection security = new SecuritySection(keys.toString(), false);
    Invitations invitations = Invitations.inMemory();
    List<GatewayAddress> here = List.of(GatewayAddress.of("127.0.0.1", 9));
    String staying = invitations.issue(here, null, "").id();
    String leaving = invitations.issue(here, null, "").id();
    try (NodeKeys first = NodeKeys.unpack(NodeKeys.issue(security, staying));
        NodeKeys second = NodeKeys.unpack(NodeKeys.issue(security, leaving))) {
      ActorSystem<?> server = start(keys);
      NodeActorSystem.formCluster(server);
      RevokedMembers.remove(server, invitations::valid);
      Member own = Cluster.get(server).selfMember();
      Cluster stays = Cluster.get(start(first.folder()));
      stays.manager().tell(new Join(own.address()));
      Cluster.get(start(second.folder())).manager().tell(new Join(own.address()));
      await().atMost(LONG).until(() -> upPorts(server).size() == 3);
      invitations.revoke(leaving);
      await().atMost(LONG).until(() -> upPorts(server).size() < 3);
      assertThat(upPorts(server)).containsExactlyInAnyOrder(port(own), port(stays.selfMember()));
      end(); // Before their keys are deleted.
    }
  }
}
