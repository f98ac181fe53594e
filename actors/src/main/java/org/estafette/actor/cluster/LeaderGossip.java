package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.InternalClusterAction.SendGossipTo;
import akka.cluster.Member;
import akka.cluster.typed.Subscribe;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;

/**
 * Spreads the membership of a job through the cluster's leader, and only when it changes.
 *
 * <p>Akka gossips to random members, so that each pair soon has four TLS connections: 20,000 for a
 * hundred nodes. A job's tasks turn that off. Each then tells the leader what is new, and the
 * leader tells the others. Akka has no public call for this, but its version is pinned. A cluster
 * without tasks is left to Akka.
 */
final class LeaderGossip {
  /** The Akka role of a member that does not gossip by itself. */
  static final String TASK = "task";

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);

  /** A round of the leader costs a message to each member, so it collects more changes first. */
  private static final Duration PAUSE_PER_MEMBER = Duration.ofMillis(20);

  private enum Signal {
    CHANGED,
    DUE
  }

  private final Cluster cluster;
  private final TimerScheduler<Signal> timers;

  private LeaderGossip(ActorSystem<?> system, TimerScheduler<Signal> timers) {
    this.cluster = Cluster.get(Adapter.toClassic(system));
    this.timers = timers;
  }

  static Behavior<?> create() {
    return Behaviors.<Signal>setup(context ->
        Behaviors.withTimers(timers -> {
          LeaderGossip gossip = new LeaderGossip(context.getSystem(), timers);
          akka.cluster.typed.Cluster.get(context.getSystem())
              .subscriptions()
              .tell(
                  Subscribe.create(
                      context.messageAdapter(ClusterDomainEvent.class, _ -> Signal.CHANGED),
                      ClusterDomainEvent.class));
          return Behaviors.receiveMessage(signal -> {
            gossip.on(signal);
            return Behaviors.same();
          });
        }));
  }

  private void on(Signal signal) {
    CurrentClusterState state = cluster.state();
    List<Member> members = StreamSupport.stream(state.getMembers().spliterator(), false).toList();
    if (signal == Signal.DUE) {
      List<Address> behind = behind(state, members);
      if (behind.isEmpty()) {
        return;
      }
      behind.forEach(to -> cluster.clusterCore().tell(new SendGossipTo(to), null));
    }
    // After a round too, since its messages may be lost.
    if (!timers.isTimerActive(Signal.DUE)) {
      boolean waitsForMany = signal == Signal.DUE || leads(state);
      timers.startSingleTimer(
          Signal.DUE,
          SHORTEST_PAUSE.plus(PAUSE_PER_MEMBER.multipliedBy(waitsForMany ? members.size() : 0)));
    }
  }

  private boolean leads(CurrentClusterState state) {
    return cluster.selfAddress().equals(state.getLeader());
  }

  /** Those whom this node has to tell. */
  private List<Address> behind(CurrentClusterState state, List<Member> members) {
    if (members.stream().noneMatch(m -> m.hasRole(TASK))) {
      return List.of();
    }
    Set<Address> informed = state.getSeenBy();
    Set<Member> unreachable = state.getUnreachable();
    return members.stream()
        .filter(m -> !unreachable.contains(m))
        .map(Member::address)
        .filter(to -> !informed.contains(to) && (leads(state) || to.equals(state.getLeader())))
        .toList();
  }
}
