package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.InternalClusterAction.SendGossipTo;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.estafette.actor.control.Actors;
import org.jspecify.annotations.Nullable;

/**
 * Spreads the membership through one member, the hub, and only when it changes. The hub is the
 * {@linkplain FailoverNotice#anchor anchor}, which every member reaches. Each tells it what is new,
 * and it tells the others, and then Akka's leader that all have been told.
 *
 * <p>Akka gossips to random members, which is slow if most cannot reach each other. It also gives
 * each pair four TLS connections, 20,000 for a hundred nodes, so a job's tasks turn it off. Akka
 * has no public call to gossip to one member, but its version is pinned.
 */
final class LeaderGossip {
  /** The Akka role of a member that does not gossip by itself. */
  static final String TASK = "task";

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);

  /** A round of the hub costs a message to each member, so it collects more changes first. */
  private static final Duration PAUSE_PER_MEMBER = Duration.ofMillis(20);

  private enum Signal {
    CHANGED,
    DUE
  }

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final TimerScheduler<Signal> timers;

  private LeaderGossip(ActorSystem<?> system, TimerScheduler<Signal> timers) {
    this.system = system;
    this.cluster = Cluster.get(Adapter.toClassic(system));
    this.timers = timers;
  }

  static Behavior<?> create() {
    return Actors.<Signal>withTimers((context, timers) -> {
      LeaderGossip gossip = new LeaderGossip(context.getSystem(), timers);
      Actors.followCluster(context, ClusterDomainEvent.class, _ -> Signal.CHANGED);
      return Actors.handling(gossip::on);
    });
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
      boolean waitsForMany = signal == Signal.DUE || cluster.selfAddress().equals(hub(state));
      timers.startSingleTimer(
          Signal.DUE,
          SHORTEST_PAUSE.plus(PAUSE_PER_MEMBER.multipliedBy(waitsForMany ? members.size() : 0)));
    }
  }

  /** Null while this node is in no cluster. */
  private @Nullable Address hub(CurrentClusterState state) {
    Set<Member> unreachable = state.getUnreachable();
    return FailoverNotice.succession(system)
        .filter(m -> !unreachable.contains(m))
        .map(Member::address)
        .findFirst()
        .orElseGet(state::getLeader);
  }

  /** Those whom this node has to tell. */
  private List<Address> behind(CurrentClusterState state, List<Member> members) {
    Address hub = hub(state);
    Set<Address> informed = state.getSeenBy();
    if (!cluster.selfAddress().equals(hub)) {
      return hub == null || informed.contains(hub) ? List.of() : List.of(hub);
    }
    Set<Member> unreachable = state.getUnreachable();
    Address leader = state.getLeader();
    // The leader acts only once it knows that all have seen a change.
    boolean awaitsLeader = members.stream().anyMatch(m -> !m.status().equals(MemberStatus.up()));
    return members.stream()
        .filter(m -> !unreachable.contains(m))
        .map(Member::address)
        .filter(to -> !to.equals(hub))
        .filter(to -> !informed.contains(to) || (awaitsLeader && to.equals(leader)))
        .toList();
  }
}
