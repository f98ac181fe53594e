package org.estafette.actor.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.estafette.actor.host.HostCluster.PATIENCE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.host.HostCluster.CoordinatorLost;
import org.estafette.actor.host.HostCluster.Lost;
import org.estafette.actor.host.HostCluster.Node;
import org.estafette.actor.host.HostCluster.Started;
import org.estafette.actor.protocol.HostOffer;
import org.estafette.actor.protocol.HostPurpose;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.DropReason;
import org.estafette.fault.Fault;
import org.estafette.memory.Lease;
import org.estafette.training.transport.LinkSpeed;
import org.estafette.training.transport.TestPackets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Hosts beside the coordinator, at members and at guests, with real sockets. */
@Timeout(180)
@Tag("system")
final class HostsTest {
  private static HostCluster cluster;
  private static Node member;
  private static Node guest;

  @BeforeAll
  static void start() {
    cluster = new HostCluster(false);
    member = cluster.member();
    guest = cluster.guest("guest");
  }

  @AfterEach
  void reset() {
    cluster.reset();
  }

  @AfterAll
  static void close() throws Exception {
    cluster.close();
  }

  /** Every host and the coordinator send all kinds of packets to every other. */
  private static void exchange(HostCluster cluster, Started... hosts) {
    List<Started> all = new ArrayList<>(List.of(hosts));
    Started coordinator = new Started(null, cluster.heard);
    coordinator.sender = cluster.hosts;
    all.add(coordinator);
    for (Started from : all) {
      for (Started to : all) {
        for (int i = 0; i < 8 && !from.equals(to); i++) {
          from.sender.send(to.number, TestPackets.make(from.sender, from.number + i));
        }
      }
    }
    for (Started from : all) {
      for (Started to : all) {
        for (int i = 0; i < 8 && !from.equals(to); i++) {
          TestPackets.check(to.heard.from(from.number), from.number + i);
        }
      }
    }
  }

  @Test
  void packetsShouldTravelBetweenAllKindsOfHostsWithoutAVectorOfTheModel() {
    exchange(
        cluster,
        cluster.join(cluster.coordinator, "local"),
        cluster.join(member, "member"),
        cluster.join(cluster.member(), "other-member"),
        cluster.join(guest, "guest-0"),
        cluster.join(guest, "guest-1"),
        cluster.join(cluster.guest("other"), "other"));
    assertThat(List.of(cluster.coordinator, member, guest))
        .allMatch(node -> node.port().mostLeased() == 0);
    assertThat(cluster.hosts.all())
        .filteredOn(HostInfo::guest)
        .extracting(HostInfo::key)
        .containsExactly("guest-0", "guest-1", "other");
    assertThat(cluster.hosts.all()).allMatch(h -> h.offer().equals(new HostOffer(1 << 30, 2.5)));
  }

  @Test
  @Tag("nightly") // It needs a second cluster; PacketPortTest covers bad networks.
  void packetsShouldArriveOnceAndInOrderWhateverAFaultPlanDoes() throws Exception {
    try (HostCluster faulty = new HostCluster(true)) {
      Node far = faulty.member();
      Started[] hosts = {
        faulty.join(faulty.coordinator, "local"),
        faulty.join(far, "member"),
        faulty.join(faulty.guest("guest"), "guest")
      };
      List<Fault> faults =
          List.of(
              new Fault.Lose(0.1, 600),
              new Fault.Corrupt(0.15, 600),
              new Fault.Duplicate(0.05, 600),
              new Fault.Reorder(0.2, 0.02, 600),
              new Fault.Delay(0.002, 600));
      for (Started host : hosts) {
        for (int id = 0; id < faults.size(); id++) {
          faulty.hosts.inject(host.number, id, faults.get(id), 600, 1);
          assertThat(host.heard.next(faults.get(id).getClass())).isEqualTo(faults.get(id));
        }
      }
      exchange(faulty, hosts);
      assertThat(far.port().stats().refused(DropReason.WRONG_CHECKSUM)).isPositive();

      // A fault that names a worker strikes the host that counts as that worker.
      PeerId worker = PeerId.worker(4);
      faulty.hosts.countAs(hosts[1].number, worker);
      faulty.hosts.inject(hosts[1].number, 9, new Fault.Cut(worker, PeerId.SERVER, 600), 600, 1);
      hosts[1].heard.next(Fault.Cut.class);
      hosts[1].sender.send(0, Packet.of(new byte[0]));
      await().atMost(PATIENCE).until(() -> far.port().activeFaults().met(9) > 0);

      faulty.hosts.inject(hosts[2].number, 10, new Fault.Kill(worker, 3), 0, 1);
      assertThat(hosts[2].heard.next(Fault.Kill.class).downtime()).isEqualTo(3);
    }
  }

  @Test
  void hostsInOneJvmShouldGetTheVeryVectorThatWasSent() throws Exception {
    Started local = cluster.join(cluster.coordinator, "local");
    Lease vector = cluster.hosts.lease(1 << 20);
    cluster.hosts.send(local.number, new Packet(new byte[0], vector, 4 << 20));
    try (Packet arrived = local.heard.from(0)) {
      assertThat(arrived.payload()).isSameAs(vector);
    }
    assertThat(cluster.hosts.measure(local.number, 0).get()).isEqualTo(LinkSpeed.HANDED_OVER);
  }

  @Test
  void theCoordinatorShouldMeasureAnyLinkUnlessAHostIsLost() throws Exception {
    int near = cluster.join(member, "member").number;
    int far = cluster.join(guest, "guest").number;
    for (int[] link : new int[][] {{0, near}, {far, 0}, {near, far}}) {
      LinkSpeed speed = cluster.hosts.measure(link[0], link[1]).get();
      assertThat(speed.roundTripSeconds()).isPositive();
      assertThat(speed.bytesPerSecond())
          .isStrictlyBetween(1.0, LinkSpeed.HANDED_OVER.bytesPerSecond());
    }
    cluster.hosts.refuse(far, "enough");
    assertThat(cluster.hosts.measure(near, far)).isCompletedExceptionally();
  }

  @Test
  void theCoordinatorShouldHearWhyAHostIsGone() throws Exception {

    Started leaving = cluster.join(member, "leaving");
    leaving.host.leave();
    assertThat(cluster.heard.next(Lost.class).orderly()).isTrue();
    assertThat(leaving.host.ended().get()).contains("left");

    Started failing = cluster.join(guest, "guest-1");
    failing.host.fail("out of \033[2Jmemory");
    assertThat(cluster.heard.next(Lost.class))
        .matches(lost -> !lost.orderly() && lost.why().matches("out of [^\033]*memory"));

    cluster.join(member, "process-3");
    cluster.hosts.died("process-3", 137);
    assertThat(cluster.heard.next(Lost.class).why()).isEqualTo("its process died (status 137)");

    Started replaced = cluster.join(member, "twice");
    cluster.join(cluster.coordinator, "twice");
    assertThat(cluster.heard.next(Lost.class).host().number()).isEqualTo(replaced.number);
    assertThatThrownBy(() -> replaced.host.ended().get())
        .cause()
        .isInstanceOfSatisfying(JoinException.class, e -> assertThat(e.isPermanent()).isTrue())
        .hasMessageContaining("another host registered with its key");

    cluster.hosts.send(leaving.number, TestPackets.make(cluster.hosts, 7)); // It must not leak.
  }

  @Test
  void hostsShouldRegisterAgainUnderNewNumbers() {
    Started near = cluster.join(member, "member");
    Started far = cluster.join(guest, "guest");

    cluster.hosts.drop(near.number, "to test it");
    assertThat(near.heard.next(CoordinatorLost.class).why()).isEqualTo("to test it");
    near.sender.send(0, TestPackets.make(near.sender, 7));
    assertNewNumber(near, far.number);

    cluster.newLinks();
    far.heard.next(CoordinatorLost.class);
    assertNewNumber(far, near.number);
    exchange(cluster, near, far);

    int highest = far.number;
    cluster.nextCoordinator();
    near.heard.next(CoordinatorLost.class);
    far.heard.next(CoordinatorLost.class);
    assertNewNumber(near, highest);
    assertNewNumber(far, highest);
    exchange(cluster, near, far);
  }

  private static void assertNewNumber(Started host, int highest) {
    host.awaitNumber();
    assertThat(host.number).isGreaterThan(highest);
    cluster.heard.next(HostInfo.class);
  }

  @Test
  void hostsShouldEndWithTheRun() throws Exception {
    List<Started> hosts = List.of(cluster.join(member, "member"), cluster.join(guest, "guest"));
    cluster.hosts.end("finished");
    for (Started host : hosts) {
      assertThat(host.host.ended().get()).isEqualTo("finished");
    }
  }

  @Test
  void aHostShouldWaitUntilSomebodyTakesItsPurposeButNotForEver() {
    Started patient = cluster.start(member, "patient", new HostPurpose("modules"), PATIENCE);
    Started hasty = cluster.start(member, "hasty", new HostPurpose("modules"), Duration.ZERO);
    assertThatThrownBy(() -> hasty.host.ended().get()).hasMessageContaining("no coordinator");

    HostCluster.Inbox modules = new HostCluster.Inbox();
    cluster.hosts.subscribe(new HostPurpose("modules"), modules);
    patient.awaitNumber();
    patient.sender.send(0, TestPackets.make(patient.sender, 3));
    assertThat(modules.next(HostInfo.class).key()).isEqualTo("patient");
    TestPackets.check(modules.from(patient.number), 3);
  }
}
