package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.estafette.actor.cluster.RouteRequest.Mode;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The routes on one machine. The acceptance suite has those that need firewalls. */
@Tag("system")
class RouteChoiceTest {
  @TempDir Path dir;

  private final Queue<String> notices = new ConcurrentLinkedQueue<>();

  private InvitingRun start(String... settings) throws Exception {
    return new InvitingRun(dir, 1, metric -> {}, settings);
  }

  private WorkerRole.Plan plan(InvitingRun run, Mode mode, @Nullable Invitation invitation) {
    Map<String, String> own = Map.of("management.enabled", "false", "history.record", "false");
    return new WorkerRole.Plan(
            run.coordinator.address(),
            "auto",
            0,
            "b",
            1,
            0,
            ConfigReader.set(own),
            Notices.asLines(notices::add))
        .routed(new RouteRequest(mode, invitation));
  }

  private static List<String> doctor(WorkerRole.Plan plan) {
    List<String> lines = new ArrayList<>();
    JoinCheck.run(plan, (ok, what, found) -> lines.add(ok ? what : "BAD " + what + " " + found));
    return lines;
  }

  @Test
  void anInvitedNodeThatCanBeReachedIsAMemberUntilItsInvitationIsRevoked() throws Exception {
    try (InvitingRun run = start();
        RouteChoice choice = new RouteChoice(plan(run, Mode.AUTO, run.invitation))) {
      try (JoinedNode node = choice.start(false)) {
        run.awaitRounds("b");
        assertThat(notices).contains("route     shared memory");
        assertThat(run.coordinator.gateway().guests()).isZero();
        run.invitations.revoke(run.invitation.id());
        await()
            .atMost(Duration.ofSeconds(60))
            .until(() -> TinyCluster.upMembers(run.coordinator).size() == 1);
        node.stop(new RunEnd.Other("the test is over"));
      }
      assertThatThrownBy(() -> choice.start(false))
          .isInstanceOfSatisfying(JoinException.class, e -> assertThat(e.isPermanent()).isTrue());
    }
  }

  @Test
  void aRunThatAllowsNoMembersGetsAGuestThatSaysWhy() throws Exception {
    try (InvitingRun run = start("gateway.direct", "never");
        RouteChoice choice = new RouteChoice(plan(run, Mode.AUTO, run.invitation));
        JoinedNode _ = choice.start(false)) {
      run.awaitRounds("b");
      assertThat(notices)
          .anyMatch(line -> line.matches("route     TLS through .*, because .*direct = never"))
          .noneMatch(line -> line.contains(run.invitation.text()));
      assertThat(doctor(plan(run, Mode.AUTO, run.invitation)))
          .containsExactly("route", "gateway", "release", "tensors", "files", "model");
      assertThat(doctor(plan(run, Mode.DIRECT, run.invitation)))
          .singleElement()
          .asString()
          .contains("BAD", "--route direct is not possible");
    }
  }

  @Test
  void aNodeThatJoinedByAddressGetsAnInvitationAndComesBackAsAGuest() throws Exception {
    try (InvitingRun run = start();
        RouteChoice choice = new RouteChoice(plan(run, Mode.TLS, null));
        JoinedNode _ = choice.start(false)) {
      run.awaitRounds("b");
      assertThat(run.coordinator.gateway().guests()).isEqualTo(1);
    }
  }

  @Test
  void doctorTakesAllStepsAndLeavesNothingBehind() throws Exception {
    try (InvitingRun run = start()) {
      assertThat(doctor(plan(run, Mode.AUTO, run.invitation)))
          .containsExactly("coordinator", "release", "keys", "route", "tensors", "files", "model");
      assertThat(TinyCluster.upMembers(run.coordinator)).hasSize(1);
      assertThat(run.worker("b")).isEmpty();

      WorkerRole.Plan small =
          plan(run, Mode.AUTO, run.invitation)
              .with(ConfigReader.set(Map.of("compute.memory", "1MiB")));
      assertThat(doctor(small).getLast()).startsWith("BAD model").contains("memory");
    }
  }
}
