package org.estafette.actor.https;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The default limits, in virtual time. */
class ConnectionsTest {
  private static final PortLimits LIMITS = PortLimits.DEFAULT;

  private long now;
  private final List<String> log = new ArrayList<>();
  private final Refusals refusals = new Refusals(() -> now, log::add);
  private final Connections connections = new Connections(LIMITS, () -> now, refusals);

  @Test
  void twoHundredNodesWithTwoSocketsAndADownloadEachShouldFitBehindOneAddress() {
    List<Connection> all = open("192.0.2.1", 600);
    for (int i = 0; i < all.size(); i++) {
      assertThat(connections.admit(all.get(i), "one", i % 3 == 0)).isNull();
    }
    assertThat(aborted(all)).isEmpty();
  }

  @Test
  void aCrowdShouldDisplaceItsOwnConnectionsAndSilentOnesFirst() {
    Connection elsewhere = open("192.0.2.1");
    Connection shakingHands = open("192.0.2.2");
    shakingHands.received(300);
    List<Connection> crowd = new ArrayList<>(open("192.0.2.2", 2000));
    assertThat(aborted(crowd)).hasSize(2001 - LIMITS.waitingPerAddress());
    crowd.addAll(open("192.0.2.3", 2000));
    assertThat(aborted(crowd)).hasSize(4002 - LIMITS.waiting());
    assertThat(aborted(List.of(elsewhere, shakingHands))).isEmpty();
  }

  @Test
  void aSmallHeapShouldLetFewerConnectionsWait() {
    assertThat(LIMITS.within(768 << 20)).isEqualTo(LIMITS);
    assertThat(LIMITS.within(Long.MAX_VALUE)).isEqualTo(LIMITS);
    assertThat(LIMITS.within(192 << 20).waiting()).isEqualTo(256);
  }

  @Test
  void anIpv6NetworkShouldCountAsOneAddress() {
    List<Connection> crowd =
        IntStream.range(0, 1000).mapToObj(i -> open("2001:db8::" + i)).toList();
    assertThat(aborted(crowd)).hasSize(1000 - LIMITS.waitingPerAddress());
  }

  @Test
  void failuresShouldCloseThePortToTheirAddressForAWhile() {
    fail("192.0.2.1", LIMITS.failures().burst());
    assertThat(open("192.0.2.1")).isNull();
    assertThat(open("192.0.2.2")).isNotNull();
    pass(Duration.ofSeconds(1));
    fail("192.0.2.1", (int) LIMITS.failures().perSecond());
    assertThat(open("192.0.2.1")).isNull();
  }

  @Test
  void aStrangerInATunnelShouldNotLockOutThoseWhoComeLater() {
    fail("127.0.0.1", 2 * LIMITS.failures().burst());
    assertThat(open("127.0.0.1")).isNotNull();
  }

  @Test
  void aStrangerShouldNotLockOutTheInvitedNodesThatShareItsAddress() {
    connections.admit(open("192.0.2.1"), "one", false);
    fail("192.0.2.1", 10 * LIMITS.failures().burst());
    assertThat(open("192.0.2.1")).isNotNull();
  }

  @Test
  void eachInvitationShouldHaveItsRateOfRequests() {
    for (int i = 0; i < LIMITS.requests().burst(); i++) {
      Connection connection = open("192.0.2.1");
      assertThat(connections.admit(connection, "one", false)).isNull();
      connection.ended().complete(true);
    }
    assertThat(connections.admit(open("192.0.2.1"), "one", false)).contains("requests a second");
    assertThat(connections.admit(open("192.0.2.1"), "two", false)).isNull();
    pass(Duration.ofSeconds(1));
    assertThat(connections.admit(open("192.0.2.1"), "one", false)).isNull();
  }

  @Test
  void tricklingShouldKeepOnlyAnAdmittedConnectionOpen() {
    Connection stranger = open("192.0.2.1");
    Connection invited = open("192.0.2.1");
    connections.admit(invited, "one", false);
    for (int second = 1; second <= 100; second++) {
      stranger.received(1);
      invited.received(1);
      pass(Duration.ofSeconds(1));
      assertThat(stranger.aborted().isDone()).isEqualTo(second > LIMITS.patience().toSeconds());
    }
    assertThat(invited.aborted()).isNotDone();
    pass(LIMITS.idle());
    assertThat(invited.aborted()).isDone();
  }

  @Test
  void aWaitingConnectionShouldNotSendMuch() {
    Connection stranger = open("192.0.2.1");
    stranger.received(PortLimits.WAITING_BYTES);
    assertThat(stranger.aborted()).isNotDone();
    stranger.received(1);
    assertThat(stranger.aborted()).isDone();
  }

  @Test
  void aFloodShouldBeLoggedOnceAMinute() {
    for (int second = 0; second <= 60; second++) {
      fail("192.0.2.1", 5);
      pass(Duration.ofSeconds(1));
    }
    assertThat(log)
        .containsExactly(
            "the gateway refused 5 connections, the last one from 192.0.2.1: it showed no valid"
                + " invitation",
            "the gateway refused 300 connections, the last one from 192.0.2.1: it showed no valid"
                + " invitation");
  }

  @Test
  void theSecurityPageShouldStateTheLimits() throws IOException {
    String rate = "| %,d at once, then %.0f a second |";
    assertThat(Files.readString(Path.of(System.getProperty("estafette.root"), "docs/security.md")))
        .contains(
            "| %,d, of which %,d from".formatted(LIMITS.waiting(), LIMITS.waitingPerAddress()),
            "| %,d, of which %,d downloads".formatted(LIMITS.admitted(), LIMITS.downloads()),
            "| %d s and %d KiB |"
                .formatted(LIMITS.patience().toSeconds(), PortLimits.WAITING_BYTES >> 10),
            "| %d s |".formatted(LIMITS.idle().toSeconds()),
            "| %d KiB |".formatted(PortLimits.REQUEST_BYTES >> 10),
            "| %d KiB |".formatted(MessageSocket.MAX_BYTES >> 10),
            rate.formatted(LIMITS.failures().burst(), LIMITS.failures().perSecond()),
            rate.formatted(LIMITS.requests().burst(), LIMITS.requests().perSecond()));
  }

  private void pass(Duration time) {
    now += time.toNanos();
    connections.sweep(_ -> true);
    refusals.report();
  }

  private void fail(String address, int times) {
    for (int i = 0; i < times; i++) {
      Connection connection = open(address);
      connection.received(300);
      connection.ended().complete(true);
    }
  }

  private Connection open(String address) {
    return connections.open(InetAddress.ofLiteral(address));
  }

  private List<Connection> open(String address, int count) {
    return IntStream.range(0, count).mapToObj(_ -> open(address)).toList();
  }

  private static List<Connection> aborted(List<Connection> all) {
    return all.stream().filter(connection -> connection.aborted().isDone()).toList();
  }
}
