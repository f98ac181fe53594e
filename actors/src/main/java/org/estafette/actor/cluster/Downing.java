package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.actor.control.Actors;
import org.estafette.training.checkpoint.HeartbeatFile;

/**
 * Decides who stays in the cluster under {@code cluster.survivors = server}: the side of the
 * {@linkplain FailoverNotice#anchor anchor}. The anchor downs whom it cannot reach, and never
 * itself. A node that cannot reach the anchor downs only itself, unless it is a standby and the
 * run's {@link HeartbeatFile} shows that the anchor is dead. Whether other members reach each other
 * does not matter; see {@link Heartbeats}.
 *
 * <p>Akka's keep-oldest would not do. It also downs the oldest node if a link fails in one
 * direction, and only the leader acts on it.
 */
final class Downing {
  private static final String ENABLED = "estafette-downing";
  private static final String RESOLVER = "akka.cluster.split-brain-resolver.";

  /** Time is counted in ticks, so that a node does not blame others for its own sleep. */
  private static final Duration TICK = Duration.ofMillis(250);

  /** After the heartbeats' silence, a node waits so long for a standby on its side to take over. */
  private static final Duration STANDBY_DECIDES = Duration.ofSeconds(5);

  /** The delay per older standby before this one decides. Two delays fit into the wait above. */
  private static final Duration STANDBYS_TURN = Duration.ofSeconds(2);

  /** A member that misses others only because it has lost the anchor is gone long before this. */
  private static final Duration ACCUSER_GOES = Duration.ofMinutes(1);

  private final ActorContext<Tick> context;
  private final Cluster cluster;
  private final Supplier<Optional<Duration>> heartbeat;
  private final Duration dead;
  private final Duration patience;

  /** Shorter, so that the anchor or a standby decides before the other nodes give up. */
  private final Duration anchorsPatience;

  /** How long this node has missed the heartbeats of each member. */
  private Map<UniqueAddress, Duration> unreachable = Map.of();

  /** How long each member has been unreachable from any node. */
  private Map<UniqueAddress, Duration> accused = Map.of();

  private Duration cutOff = Duration.ZERO;

  record Tick() {}

  private Downing(
      ActorContext<Tick> context, Supplier<Optional<Duration>> heartbeat, Duration dead) {
    this.dead = dead;
    context.setLoggerName(Downing.class);
    this.context = context;
    this.cluster = Cluster.get(Adapter.toClassic(context.getSystem()));
    this.heartbeat = heartbeat;
    this.patience = patience(context.getSystem());
    this.anchorsPatience = patience.multipliedBy(3).dividedBy(4);
  }

  /**
   * Takes the decisions away from Akka's resolver. It stays configured, because nodes compare its
   * settings when they join, and it still downs a node that another has shut out.
   */
  static Config configure(Config akka) {
    return ConfigFactory.parseMap(
            Map.of(
                ENABLED,
                true,
                "akka.cluster.down-removal-margin",
                akka.getDuration(RESOLVER + "stable-after").toMillis() + "ms",
                RESOLVER + "stable-after",
                "3650d",
                RESOLVER + "down-all-when-unstable",
                "off"))
        .withFallback(Heartbeats.configure(akka));
  }

  static boolean enabled(ActorSystem<?> system) {
    return system.settings().config().hasPath(ENABLED);
  }

  /** For how long a node may be unreachable, whoever decides: the configured stable-after. */
  static Duration patience(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(Adapter.toClassic(system));
    return Duration.ofNanos(cluster.downingProvider().downRemovalMargin().toNanos());
  }

  /**
   * @param heartbeat see {@link Role#serverSilence}; it may block
   * @param dead the silence of a dead server
   */
  static Behavior<Tick> create(Supplier<Optional<Duration>> heartbeat, Duration dead) {
    return Actors.withTimers((context, timers) -> {
      Downing downing = new Downing(context, heartbeat, dead);
      context.spawn(Heartbeats.create(), "heartbeats");
      timers.startTimerWithFixedDelay(new Tick(), TICK);
      return Actors.handling(_ -> downing.decide());
    });
  }

  private void decide() {
    Optional<Duration> silence = heartbeat.get(); // It notices only the beats that it reads.
    if (cluster.isTerminated() || isDown(cluster.selfMember())) {
      return;
    }
    CurrentClusterState state = cluster.state();
    List<Member> silent =
        NodeActorSystem.members(context.getSystem())
            .filter(m -> !isDown(m) && !cluster.failureDetector().isAvailable(m.address()))
            .toList();
    unreachable = afterTick(unreachable, silent);
    accused = afterTick(accused, state.getUnreachable());
    Member anchor = FailoverNotice.anchor(context.getSystem());
    boolean lost = anchor != null && silent.contains(anchor);
    cutOff = lost ? cutOff.plus(TICK) : Duration.ZERO;
    if (lost) {
      withoutAnchor(silent, silence);
    } else if (cluster.selfMember().equals(anchor)) {
      downUnreachable(silent, anchorsPatience);
      downAccused(state.getUnreachable());
    } else if (anchor == null && cluster.selfAddress().equals(state.getLeader())) {
      downUnreachable(silent, patience);
    }
  }

  private static Map<UniqueAddress, Duration> afterTick(
      Map<UniqueAddress, Duration> before, Collection<Member> still) {
    return still.stream()
        .map(Member::uniqueAddress)
        .collect(
            Collectors.toMap(
                node -> node, node -> before.getOrDefault(node, Duration.ZERO).plus(TICK)));
  }

  /**
   * A member with other settings may miss a node that the anchor reaches, or Akka may have shut one
   * out for good. The cluster cannot change until that node is gone.
   */
  private void downAccused(Set<Member> members) {
    for (Member m : members) {
      Duration since = accused.getOrDefault(m.uniqueAddress(), Duration.ZERO);
      if (!isDown(m) && since.compareTo(patience.plus(ACCUSER_GOES)) >= 0) {
        down(m, "another member cannot reach it; do all have the same cluster.survivors?");
      }
    }
  }

  private void downUnreachable(List<Member> silent, Duration after) {
    for (Member m : silent) {
      if (isReplaced(m)) {
        down(m, "it cannot be reached, and a node with its key has joined");
      } else if (unreachable.getOrDefault(m.uniqueAddress(), Duration.ZERO).compareTo(after) >= 0) {
        down(m, "it cannot be reached");
      }
    }
  }

  /** Nobody can become a full member as long as a node's former self is waited for. */
  private boolean isReplaced(Member former) {
    List<String> keys = former.getRoles().stream().filter(WorkerRole::isKey).toList();
    return NodeActorSystem.members(context.getSystem())
        .filter(m -> !isDown(m) && !unreachable.containsKey(m.uniqueAddress()))
        .anyMatch(m -> keys.stream().anyMatch(m::hasRole));
  }

  /**
   * @param silence of the heartbeat file; empty if this node has none
   */
  private void withoutAnchor(List<Member> silent, Optional<Duration> silence) {
    if (silence.isEmpty()) {
      boolean standby =
          FailoverNotice.candidates(context.getSystem())
              .anyMatch(m -> !unreachable.containsKey(m.uniqueAddress()));
      if (cutOff.compareTo(standby ? patience.plus(dead).plus(STANDBY_DECIDES) : patience) >= 0) {
        down(cluster.selfMember(), "it cannot reach the coordinator");
      }
    } else if (cutOff.compareTo(anchorsPatience) >= 0) {
      if (silence.get().compareTo(dead) >= 0) {
        succeed(silent, silence.get());
      } else if (silence.get().compareTo(HeartbeatFile.FRESH) < 0) {
        down(cluster.selfMember(), "it cannot reach the coordinator, whose heartbeats go on");
      }
    }
  }

  /**
   * Only the next anchor decides who is lost. A standby that misses older ones gives them time,
   * since they may be alive, and two that downed each other would both end.
   */
  private void succeed(List<Member> silent, Duration silence) {
    Member self = cluster.selfMember();
    List<Member> older =
        NodeActorSystem.members(context.getSystem())
            .filter(m -> FailoverNotice.isServerNode(m) && m.isOlderThan(self))
            .toList();
    // One that is down counts too: whoever has downed it is about to decide on this node.
    Duration turn = STANDBYS_TURN.multipliedBy(Math.clamp(older.size() - 1L, 0, 2));
    boolean next =
        older.stream()
            .filter(m -> !isDown(m))
            .map(m -> unreachable.getOrDefault(m.uniqueAddress(), Duration.ZERO))
            .allMatch(since -> since.compareTo(anchorsPatience.plus(turn)) >= 0);
    if (next && silence.compareTo(dead.plus(turn)) >= 0) {
      silent.forEach(
          m -> down(m, "it cannot be reached, and the server's heartbeats have stopped"));
    }
  }

  private void down(Member m, String why) {
    String who = m.equals(cluster.selfMember()) ? "this node" : m.address().hostPort();
    context.getLog().warn("downing {}: {}", who, why);
    cluster.down(m.address());
  }

  private static boolean isDown(Member m) {
    return m.status().equals(MemberStatus.down());
  }
}
