package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.ClusterHeartbeatReceiver;
import akka.cluster.ClusterHeartbeatSender.Heartbeat;
import akka.cluster.ClusterHeartbeatSender.HeartbeatRsp;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import akka.event.EventStream;
import akka.remote.FailureDetectorRegistry;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.control.Actors;

/**
 * Feeds Akka's failure detector in place of Akka's own heartbeats, so that only the paths to the
 * {@linkplain FailoverNotice#anchor anchor} count. The anchor watches all members, and they watch
 * only the anchor.
 *
 * <p>Akka has members watch each other. Two that cannot reach each other then mark each other
 * unreachable, and nobody can join, leave or take over until one of them is downed.
 *
 * <p>The messages are Akka's internal ones, because only these overtake long control messages.
 */
final class Heartbeats {
  private static final String DETECTOR = "akka.cluster.failure-detector.";
  private static final String INTERVAL = "estafette-heartbeat-interval";

  private final ActorContext<Object> context;
  private final Cluster cluster;
  private final FailureDetectorRegistry<Address> detector;
  private Set<UniqueAddress> watched = Set.of();
  private long sent;

  private record Tick() {}

  /** Akka's detector, which would take its first estimate from Akka's interval. */
  static final class Detector extends PhiAccrualFailureDetector {
    Detector(Config config, EventStream events) {
      super(config.withValue("heartbeat-interval", config.getValue(INTERVAL)), events);
    }
  }

  private Heartbeats(ActorContext<Object> context) {
    this.context = context;
    this.cluster = Cluster.get(Adapter.toClassic(context.getSystem()));
    this.detector = cluster.failureDetector();
  }

  /** Turns Akka's heartbeats off, and keeps their interval for these. */
  static Config configure(Config akka) {
    return ConfigFactory.parseMap(
            Map.of(
                DETECTOR + INTERVAL,
                akka.getValue(DETECTOR + "heartbeat-interval"),
                DETECTOR + "heartbeat-interval",
                "100d",
                DETECTOR + "implementation-class",
                Detector.class.getName(),
                // Akka forgets the heartbeats of a member that drops out of those it would watch.
                DETECTOR + "monitored-by-nr-of-members",
                100_000))
        .withFallback(akka);
  }

  static Behavior<Object> create() {
    return Actors.withTimers((context, timers) -> {
      Heartbeats heartbeats = new Heartbeats(context);
      timers.startTimerWithFixedDelay(
          new Tick(), context.getSystem().settings().config().getDuration(DETECTOR + INTERVAL));
      return Actors.handling(heartbeats::on);
    });
  }

  private void on(Object message) {
    if (message instanceof Tick && !cluster.isTerminated()) {
      beat();
    } else if (message instanceof HeartbeatRsp answer && watched.contains(answer.from())) {
      detector.heartbeat(answer.from().address());
    }
  }

  private void beat() {
    Set<UniqueAddress> before = watched;
    watched =
        toWatch()
            .map(Member::uniqueAddress)
            .filter(node -> !node.equals(cluster.selfUniqueAddress()))
            .collect(Collectors.toSet());
    before.stream()
        .filter(node -> !watched.contains(node))
        .forEach(node -> detector.remove(node.address()));
    Heartbeat beat = new Heartbeat(cluster.selfAddress(), ++sent, System.nanoTime());
    for (UniqueAddress node : watched) {
      // The detector never misses a node of which it has not had a first heartbeat.
      if (before.contains(node) && !detector.isMonitoring(node.address())) {
        detector.heartbeat(node.address());
      }
      Adapter.toClassic(context.getSystem())
          .actorSelection(ClusterHeartbeatReceiver.path(node.address()))
          .tell(beat, Adapter.toClassic(context.getSelf()));
    }
  }

  /**
   * While the anchor is silent, a standby prepares to be the next, and a node finds out whether it
   * has a standby.
   */
  private Stream<Member> toWatch() {
    Stream<Member> all = NodeActorSystem.members(context.getSystem());
    Member anchor = FailoverNotice.anchor(context.getSystem());
    if (anchor == null || anchor.equals(cluster.selfMember())) {
      return all;
    }
    if (detector.isAvailable(anchor.address())) {
      return Stream.of(anchor);
    }
    return FailoverNotice.isServerNode(cluster.selfMember())
        ? all
        : all.filter(FailoverNotice::isServerNode);
  }
}
