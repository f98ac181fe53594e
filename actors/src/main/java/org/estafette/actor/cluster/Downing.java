package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.training.checkpoint.HeartbeatFile;

/**
 * Decides who stays in the cluster under {@code cluster.survivors = server}: the side of the
 * {@linkplain FailoverNotice#anchor anchor}. The anchor downs whom it cannot reach, and never
 * itself. A node that cannot reach the anchor downs only itself, unless it is a standby and the
 * run's {@link HeartbeatFile} shows that the anchor is dead.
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

  private final ActorContext<Tick> context;
  private final Cluster cluster;
  private final Supplier<Optional<Duration>> heartbeat;
  private final Duration dead;
  private final Duration patience;

  /** Shorter, so that the anchor or a standby decides before the other nodes give up. */
  private final Duration anchorsPatience;

  private Map<UniqueAddress, Duration> unreachable = Map.of();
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
        .withFallback(akka);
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
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          Downing downing = new Downing(context, heartbeat, dead);
          timers.startTimerWithFixedDelay(new Tick(), TICK);
          return Behaviors.receiveMessage(tick -> {
            downing.decide();
            return Behaviors.same();
          });
        }));
  }

  private void decide() {
    Optional<Duration> silence = heartbeat.get(); // It notices only the beats that it reads.
    if (cluster.isTerminated() || isDown(cluster.selfMember())) {
      return;
    }
    CurrentClusterState state = cluster.state();
    List<Member> silent = state.getUnreachable().stream().filter(m -> !isDown(m)).toList();
    Map<UniqueAddress, Duration> before = unreachable;
    unreachable = new HashMap<>();
    for (Member m : silent) {
      unreachable.put(
          m.uniqueAddress(), before.getOrDefault(m.uniqueAddress(), Duration.ZERO).plus(TICK));
    }
    Member anchor = FailoverNotice.anchor(context.getSystem());
    boolean lost = anchor != null && isOutOfReach(anchor);
    cutOff = lost ? cutOff.plus(TICK) : Duration.ZERO;
    if (lost) {
      withoutAnchor(silent, silence);
    } else if (cluster.selfMember().equals(anchor)) {
      downUnreachable(silent, anchorsPatience);
    } else if (anchor == null && cluster.selfAddress().equals(state.getLeader())) {
      downUnreachable(silent, patience);
    }
  }

  /** Unreachable means that some node misses its heartbeats, but this one may still get them. */
  private boolean isOutOfReach(Member m) {
    return unreachable.containsKey(m.uniqueAddress())
        && !(cluster.failureDetector().isMonitoring(m.address())
            && cluster.failureDetector().isAvailable(m.address()));
  }

  private void downUnreachable(List<Member> silent, Duration after) {
    for (Member m : silent) {
      if (m.equals(cluster.selfMember())) {
        continue;
      }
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
        silent.forEach(
            m -> down(m, "it cannot be reached, and the server's heartbeats have stopped"));
      } else if (silence.get().compareTo(HeartbeatFile.FRESH) < 0) {
        down(cluster.selfMember(), "it cannot reach the coordinator, whose heartbeats go on");
      }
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
