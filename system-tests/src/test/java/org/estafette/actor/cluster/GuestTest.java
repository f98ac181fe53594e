package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.channel.DropReason;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunControl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Guests take part through the real TLS port, with everything that members can do. */
@Timeout(180)
@Tag("system")
final class GuestTest {
  @TempDir Path dir;

  private InvitingRun run(int local, String... settings) throws Exception {
    return new InvitingRun(dir, local, metric -> {}, settings);
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(60));
  }

  @ParameterizedTest
  @CsvSource({"async, none, false", "async, 8-bit, true", "sync, 4-bit, false"})
  void guestsAloneShouldFinishARun(String strategy, String codec, String overlap) throws Exception {
    try (InvitingRun run =
        run(
            0,
            "workers.count",
            "2",
            "tokens",
            "12800",
            "strategy",
            strategy,
            "exchange.codec",
            codec,
            "exchange.overlap",
            overlap)) {
      InvitingRun.Guest guest = run.join("guest", 2);
      assertThat(run.coordinator.result().get().finished()).isTrue();
      assertThat(guest.node().result().get().finished()).isTrue();
      assertThat(run.coordinator.now().localSteps()).isGreaterThanOrEqualTo(400);
      assertThat(run.history().applied()).isPositive();
      assertThat(run.coordinator.port().stats().bytesReceived()).isPositive();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"gossip", "relay"})
  void modelsShouldBeForwardedBetweenGuestsAndMembers(String strategy) throws Exception {
    try (InvitingRun run = run(1, "workers.count", "4", "strategy", strategy)) {
      run.join("pair", 2);
      InvitingRun.Guest single = run.join("single", 1);
      for (String key : List.of("local-0", "pair-0", "pair-1", "single")) {
        run.awaitRounds(key);
      }
      // It has to pull its parameters from a neighbour again.
      single.network().reset();
      soon().until(() -> run.worker("single").orElseThrow().incarnation() > 1);
      run.awaitRounds("single");
      assertThat(run.coordinator.control().checkpoint("test").toCompletableFuture().get())
          .isInstanceOf(RunControl.Reply.Done.class);
    }
  }

  @Test
  void aGuestShouldComeBackToItsSlotByItself() throws Exception {
    try (InvitingRun run = run(0, "workers.count", "1")) {
      InvitingRun.Guest guest = run.join("laptop", 1);
      run.awaitRounds("laptop");

      guest.network().silence();
      soon().until(() -> run.worker("laptop").orElseThrow().incarnation() > 1);
      run.awaitRounds("laptop");

      guest.network().down(true);
      guest.network().reset();
      soon().until(() -> !run.worker("laptop").orElseThrow().live());
      guest.network().down(false);
      run.awaitRounds("laptop");

      assertThat(run.coordinator.view().workers()).hasSize(1);
      assertThat(guest.notices()).anyMatch(line -> line.contains("new address"));
      assertThat(guest.node().result()).isNotDone();
      run.history();
    }
  }

  @Test
  @Tag("nightly")
  void aGuestShouldGiveUpWhenItMayNotRejoin() throws Exception {
    try (InvitingRun run = run(0, "workers.count", "1")) {
      InvitingRun.Guest guest = run.join("laptop", 1, "cluster.rejoin-within", "1s");
      run.awaitRounds("laptop");
      guest.network().down(true);
      guest.network().reset();
      assertThatThrownBy(() -> guest.node().result().get())
          .cause()
          .isInstanceOfSatisfying(JoinException.class, e -> assertThat(e.isPermanent()).isFalse())
          .hasMessageContaining("the network is down");
    }
  }

  @Test
  @Tag("nightly")
  void pausesAndFaultsShouldReachAGuest() throws Exception {
    try (InvitingRun run =
        run(0, "workers.count", "1", "faults.enabled", "true", "workers.timeout", "1s")) {
      run.join("guest", 1);
      run.awaitRounds("guest");
      RunControl control = run.coordinator.control();
      assertThat(control.pause("test").toCompletableFuture().get())
          .isInstanceOf(RunControl.Reply.Done.class);
      control.resume("test").toCompletableFuture().get();
      run.awaitRounds("guest");

      assertThat(
              control
                  .fault("kind=corrupt, probability=0.1, seconds=600", "test")
                  .toCompletableFuture()
                  .get())
          .isInstanceOf(RunControl.Reply.Done.class);
      soon().until(() -> run.coordinator.port().stats().refused(DropReason.WRONG_CHECKSUM) > 0);
      run.awaitRounds("guest");

      control.fault("kind=kill, who=worker-0", "test").toCompletableFuture().get();
      soon().until(() -> run.worker("guest").orElseThrow().incarnation() > 1);
      run.awaitRounds("guest");
      run.history();
    }
  }

  @Test
  void aGuestShouldEndWhenItLeavesOrIsRevoked() throws Exception {
    try (InvitingRun run = run(0, "workers.count", "1")) {
      InvitingRun.Guest leaving = run.join("guest", 1);
      run.awaitRounds("guest");
      leaving.node().stop(RunEnd.INTERRUPTED);
      assertThat(leaving.node().result().get().reason()).isEqualTo("interrupted");
      run.close(leaving);
      soon().until(() -> run.coordinator.gateway().guests() == 0);

      InvitingRun.Guest revoked = run.join("guest", 1);
      run.awaitRounds("guest");
      for (String key : List.of("local-0", "chain-1", "modules")) {
        assertRefused(run.join(key, 1), "--key");
      }
      run.awaitRounds("guest");

      run.invitations.revoke(run.invitation.id());
      assertRefused(revoked, "revoked");
      soon().until(() -> !run.worker("guest").orElseThrow().live());
      run.history();
    }
  }

  @Test
  void aGuestAndAMemberOfOneProcessShouldTakeEachOthersPlace() throws Exception {
    try (InvitingRun run = run(0, "workers.count", "1")) {
      InvitingRun.Guest guest = run.join("twin", 1);
      run.awaitRounds("twin");
      Map<String, String> own = Map.of("akka.loglevel", "WARNING", "management.enabled", "false");
      try (Node member =
          WorkerRole.start(
              new WorkerRole.Plan(
                  run.coordinator.address(),
                  "127.0.0.1",
                  0,
                  "twin",
                  1,
                  0,
                  ConfigReader.set(own),
                  _ -> {}),
              false)) {
        assertRefused(guest, "taken the place of twin");
        run.close(guest);
        run.join("twin", 1);
        assertRefused(member, "taken the place of twin");
        run.awaitRounds("twin");
        assertThat(run.coordinator.view().workers()).hasSize(1);
      }
    }
  }

  private static void assertRefused(InvitingRun.Guest guest, String reason) {
    assertRefused(guest.node(), reason);
  }

  private static void assertRefused(JoinedNode node, String reason) {
    assertThatThrownBy(() -> node.result().get(60, TimeUnit.SECONDS))
        .cause()
        .isInstanceOfSatisfying(JoinException.class, e -> assertThat(e.isPermanent()).isTrue())
        .hasMessageContaining(reason);
  }
}
