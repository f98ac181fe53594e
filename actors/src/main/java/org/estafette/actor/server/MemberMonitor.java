package org.estafette.actor.server;

import akka.actor.Address;
import akka.actor.typed.javadsl.ActorContext;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.estafette.actor.control.Actors;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.NodeNames;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.Newest;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.WorkerMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records changes of the cluster's membership, and determines why a node's workers are gone. */
final class MemberMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(MemberMonitor.class);

  private final Address self;
  private final EventLog log;

  /**
   * Akka recommends a stable-after of 7 s for 5 nodes and 10 s for 10. Quick detection allows 2 s,
   * but gossips five times as often.
   */
  private static final int MAX_NODES_FOR_QUICK = 10;

  private static final int REMEMBERED = 1024;

  private final boolean quick;
  private final Predicate<Address> hadHost;
  private final Set<Address> others = new HashSet<>();

  // These outlast a node's membership, because its workers' ends are noticed after that.
  private final Newest<Address> leaving = new Newest<>(REMEMBERED, node -> {});
  private final Newest<Address> unreachable = new Newest<>(REMEMBERED, node -> {});

  /** The nodes that were downed although they could be reached, as by an operator. */
  private final Newest<Address> downed = new Newest<>(REMEMBERED, node -> {});

  /** Members that have registered a worker. */
  private final Set<Address> working = new HashSet<>();

  /** The keys of the nodes and workers that have said why they failed. */
  private final Newest<String> failed = new Newest<>(REMEMBERED, key -> {});

  /** Why a worker is gone; {@code orderly} if it left by itself. */
  record Cause(String text, boolean orderly) {
    static final Cause LEFT = new Cause("left gracefully", true);
    static final Cause UNREACHABLE = new Cause("its node cannot be reached", false);

    static final Cause REPLACED =
        new Cause(
            "it has joined again, as after a restart or a new address, or a second node has its"
                + " --key",
            false);

    static Cause died(int status) {
      return new Cause("its process died (status " + status + ")", false);
    }

    /**
     * The cause that the worker itself has reported, or the gateway for a guest.
     *
     * @param complete whether the reported failure is shown without a prefix
     */
    static Cause reported(ServerMessage.Deregister m, boolean complete) {
      String failure = m.failure();
      return failure == null
          ? LEFT
          : new Cause(complete ? failure : "its actor failed: " + failure, false);
    }
  }

  /**
   * @param quick whether the cluster downs unreachable nodes quickly
   * @param hadHost whether a member has registered a host
   */
  MemberMonitor(
      ActorContext<ServerMessage> context,
      EventLog log,
      boolean quick,
      Predicate<Address> hadHost) {
    this.hadHost = hadHost;
    this.quick = quick;
    this.self = Cluster.get(context.getSystem()).selfMember().address();
    this.log = log;
    Actors.followCluster(context, ClusterEvent.MemberEvent.class, e -> changed(e.member(), e));
    Actors.followCluster(
        context, ClusterEvent.ReachabilityEvent.class, e -> changed(e.member(), e));
  }

  private static ServerMessage changed(Member member, ClusterEvent.ClusterDomainEvent e) {
    ServerMessage.MemberEvent what =
        switch (e) {
          case ClusterEvent.MemberUp up -> ServerMessage.MemberEvent.UP;
          case ClusterEvent.MemberLeft left -> ServerMessage.MemberEvent.LEAVING;
          case ClusterEvent.MemberRemoved removed -> ServerMessage.MemberEvent.REMOVED;
          case ClusterEvent.ReachableMember _ -> ServerMessage.MemberEvent.REACHABLE;
          case ClusterEvent.ReachabilityEvent _ -> ServerMessage.MemberEvent.UNREACHABLE;
          default -> ServerMessage.MemberEvent.OTHER;
        };
    return new ServerMessage.Member(member, what);
  }

  void on(ServerMessage.Member m) {
    if (m.node().equals(self)) {
      return;
    }
    String node = text(m.node());
    String named =
        "node "
            + NodeNames.of(m.member())
                .map(name -> PlainText.line(name, PlainText.NAME) + " at ")
                .orElse("")
            + node;
    switch (m.event()) {
      case UP -> {
        // A new process may be reusing the address.
        leaving.remove(m.node());
        downed.remove(m.node());
        unreachable.remove(m.node());
        others.add(m.node());
        log.event(Metric.RunKind.MEMBER, named + " is a member");
        publishWarning();
      }
      case LEAVING -> leaving.add(m.node());
      case UNREACHABLE -> {
        unreachable.add(m.node());
        log.live().reachable(node, false);
        log.event(Metric.RunKind.MEMBER, named + " cannot be reached");
      }
      case REACHABLE -> {
        unreachable.remove(m.node());
        log.live().reachable(node, true);
        log.event(Metric.RunKind.MEMBER, named + " can be reached again");
      }
      case REMOVED -> {
        others.remove(m.node());
        publishWarning();
        log.live().reachable(node, true);
        String how =
            leaving.contains(m.node())
                ? "has left"
                : downed.contains(m.node()) ? "was downed" : "was removed as unreachable";
        log.event(Metric.RunKind.MEMBER, named + " " + how);
        if (!working.remove(m.node()) && !hadHost.test(m.node())) {
          goneWithoutWorker(m.member(), node);
        }
      }
      case OTHER -> {
        if (m.member().status().equals(MemberStatus.down()) && !unreachable.contains(m.node())) {
          downed.add(m.node());
        }
      }
    }
  }

  /** Reports a node that left without a worker, because a killed node cannot say why it failed. */
  private void goneWithoutWorker(Member member, String node) {
    for (String role : member.getRoles()) {
      String key =
          role.startsWith(NodeNames.KEY_ROLE) ? role.substring(NodeNames.KEY_ROLE.length()) : "";
      if (!key.isEmpty() && !failed.remove(key) && !RegisteredWorker.startedByRun(key)) {
        String how = leaving.contains(member.address()) ? "it left" : "it became unreachable";
        notJoined(
            PlainText.line(key, PlainText.NAME) + " at " + node,
            how + " before it had started a worker");
      }
    }
  }

  /** Skips the coordinator's own workers, whose failures are reported elsewhere in more detail. */
  void on(ServerMessage.NodeFailed m) {
    failed.add(m.key());
    if (!RegisteredWorker.startedByRun(m.key())) {
      notJoined(m.host(), m.reason());
    }
  }

  private void notJoined(String who, String why) {
    LOG.info("{} failed to join: {}", who, why);
    log.event(Metric.RunKind.MEMBER, EventTopic.NOT_JOINED.text(who + ": " + why));
  }

  /** Notes that a worker has registered, and returns its machine. */
  WorkerMachine registered(RegisteredWorker worker, NodeFacts facts) {
    Address node = worker.actor().path().address();
    if (node.hasGlobalScope()) {
      working.add(node);
    }
    boolean local = !worker.guest() && RegisteredWorker.startedByRun(worker.key());
    String host = facts.host().isEmpty() ? node(worker) : facts.host();
    return new WorkerMachine(host, facts.hardware(), facts.route(), facts.ownData(), local);
  }

  private void publishWarning() {
    log.live().cluster(quick ? tooManyForQuick(1 + others.size()) : "");
  }

  /** A warning if the cluster is too large for quick failure detection; otherwise empty. */
  static String tooManyForQuick(int nodes) {
    return nodes <= MAX_NODES_FOR_QUICK
        ? ""
        : Texts.format(
            "cluster.failure-detection=quick with %s nodes (expected at most %s): a short"
                + " interruption may down them all; restart with \"patient\"",
            nodes, MAX_NODES_FOR_QUICK);
  }

  /** Infers from its node's state why a worker disappeared without deregistering. */
  Cause cause(RegisteredWorker worker) {
    Address node = worker.actor().path().address();
    if (leaving.contains(node)) {
      return Cause.LEFT;
    }
    if (downed.contains(node)) {
      return new Cause("its node was downed", false);
    }
    return node.hasGlobalScope() && unreachable.contains(node)
        ? Cause.UNREACHABLE
        : new Cause("its actor ended; the log of its node says why", false);
  }

  /** {@code host:port} of a worker's node, which may be this one; a guest has only a number. */
  String node(RegisteredWorker worker) {
    if (worker.guest()) {
      return "guest-" + worker.endpoint().guest(); // Its actor is a stand-in at this node.
    }
    Address node = worker.actor().path().address();
    return text(node.hasGlobalScope() ? node : self);
  }

  String self() {
    return text(self);
  }

  static String text(Address node) {
    return node.host().get() + ":" + node.port().get();
  }
}
