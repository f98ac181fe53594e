package org.estafette.actor.chaos;

import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.estafette.actor.control.NodeNames;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.host.HostInfo;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.Targets;
import org.jspecify.annotations.Nullable;

/** The workers and nodes of a real run, by the names that faults use. Used by one actor. */
final class LiveTargets {
  private static final String SERVER = PeerId.SERVER.toString();

  private final Cluster cluster;
  private final FaultInjection run;
  private final Map<PeerId, RegisteredWorker> workers = new TreeMap<>();
  private final Set<PeerId> seen = new HashSet<>();
  private final Set<PeerId> refusing = new HashSet<>();

  /** The end of each node's latest isolation, in {@link System#nanoTime}. */
  private final Map<String, Long> isolated = new HashMap<>();

  /**
   * A node that faults can name.
   *
   * @param member null for a guest, and for the server's node
   */
  record Node(
      String name, @Nullable Member member, List<RegisteredWorker> workers, List<HostInfo> hosts) {
    Node(String name, @Nullable Member member) {
      this(name, member, new ArrayList<>(), new ArrayList<>());
    }

    boolean serves() {
      return name.equals(SERVER);
    }

    /** Its member, if it is a standby that allows faults. */
    Optional<Member> standby() {
      return Optional.ofNullable(member).filter(m -> m.hasRole(StandbyFaults.ROLE));
    }

    List<PeerId> participants() {
      return Stream.concat(
              Stream.of(PeerId.SERVER).filter(_ -> serves()),
              workers.stream().map(RegisteredWorker::id))
          .toList();
    }
  }

  LiveTargets(Cluster cluster, FaultInjection run) {
    this.cluster = cluster;
    this.run = run;
  }

  void joined(RegisteredWorker worker, boolean refusesFaults) {
    workers.put(worker.id(), worker);
    seen.add(worker.id());
    refusing.remove(worker.id());
    if (refusesFaults) {
      refusing.add(worker.id());
    }
  }

  void left(PeerId id, int incarnation) {
    workers.computeIfPresent(id, (_, w) -> w.incarnation() == incarnation ? null : w);
  }

  void isolated(Node node, long untilNanos) {
    isolated.put(node.name(), untilNanos);
  }

  Collection<RegisteredWorker> workers() {
    return workers.values();
  }

  @Nullable RegisteredWorker worker(PeerId id) {
    return workers.get(id);
  }

  /** Whether that is one of the run's own workers, and has yet to join for the first time. */
  boolean starting(String name) {
    return PeerId.named(name)
        .filter(id -> !id.isServer() && id.slot() < run.ownWorkers && !seen.contains(id))
        .isPresent();
  }

  /** Whether that worker belongs to the run, although it may be away now. */
  boolean known(String name) {
    return starting(name) || PeerId.named(name).filter(seen::contains).isPresent();
  }

  /** The node with that name, or the one on which the participant with that name runs. */
  Optional<Node> nodeOf(String name) {
    SortedMap<String, Node> nodes = nodes();
    return PeerId.named(name)
        .map(id -> nodes.values().stream().filter(n -> n.participants().contains(id)).findFirst())
        .orElseGet(() -> Optional.ofNullable(nodes.get(name)));
  }

  /**
   * The server's node is called "server", and also by the name under which it has stood by. A node
   * chooses its own key, so a key that means somebody else gets a prefix that no key can have.
   */
  private SortedMap<String, Node> nodes() {
    Map<String, Node> members = new HashMap<>();
    for (Member m : cluster.state().getMembers()) {
      if (!m.status().equals(MemberStatus.down())) {
        NodeNames.of(m)
            .ifPresent(key ->
                members.put(
                    key, new Node(PeerId.named(key).isPresent() ? "member/" + key : key, m)));
      }
    }
    Node own = new Node(SERVER, null);
    Optional<String> ownKey = NodeNames.of(cluster.selfMember());
    ownKey.ifPresent(members::remove);
    SortedMap<String, Node> nodes = new TreeMap<>(Map.of(SERVER, own));
    ownKey.ifPresent(key -> nodes.put(key, own));
    members.values().forEach(node -> nodes.put(node.name(), node));
    Map<String, Node> guests = new HashMap<>();
    for (String key : run.guests()) {
      boolean taken = nodes.containsKey(key) || PeerId.named(key).isPresent();
      Node guest = new Node(taken ? "guest/" + key : key, null);
      guests.put(key, guest);
      nodes.put(guest.name(), guest);
    }
    for (RegisteredWorker w : workers.values()) {
      boolean here = !w.guest() && w.actor().path().address().hasLocalScope();
      (here ? Optional.of(own) : withKey(w.guest() ? guests : members, w.key()))
          .ifPresent(n -> n.workers().add(w));
    }
    for (HostInfo h : run.hosts()) {
      withKey(h.guest() ? guests : members, h.key()).ifPresent(n -> n.hosts().add(h));
    }
    // No fault could reach a node that has not started anything yet.
    nodes
        .values()
        .removeIf(n -> n.participants().isEmpty() && n.hosts().isEmpty() && n.standby().isEmpty());
    return nodes;
  }

  /** A node that has several workers or hosts appends a number to its name for each. */
  private static Optional<Node> withKey(Map<String, Node> nodes, String key) {
    return Optional.ofNullable(
        nodes.getOrDefault(key, nodes.get(key.replaceFirst("-[0-9]+$", ""))));
  }

  Targets now() {
    SortedMap<String, Node> nodes = nodes();
    Map<String, String> spared = new HashMap<>();
    nodes
        .values()
        .forEach(node ->
            whySpared(node)
                .ifPresent(
                    why -> node.participants().forEach(id -> spared.put(id.toString(), why))));
    nodes
        .keySet()
        .removeIf(name -> PeerId.named(name).isPresent()); // Such a name means a participant.
    nodes.forEach((name, node) -> whySpared(node).ifPresent(why -> spared.put(name, why)));
    return new Targets(
        Stream.concat(Stream.of(PeerId.SERVER), workers.keySet().stream()).toList(),
        List.copyOf(nodes.keySet()),
        spared);
  }

  private Optional<String> whySpared(Node node) {
    if (isIsolated(node.name())) {
      return Optional.of(Targets.ISOLATED);
    }
    if (isIsolated(SERVER)
        || node.member() != null && cluster.state().getUnreachable().contains(node.member())) {
      return Optional.of("cannot be reached");
    }
    return node.participants().stream().anyMatch(refusing::contains)
        ? Optional.of("allows no faults: its node has set faults.enabled = false")
        : Optional.empty();
  }

  private boolean isIsolated(String name) {
    Long until = isolated.get(name);
    return until != null && System.nanoTime() - until < 0;
  }
}
