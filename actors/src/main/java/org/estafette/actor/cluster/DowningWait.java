package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Delays a node's shutdown until the cluster has downed a member that has just died. Akka's
 * split-brain resolver does not count members that are leaving: if a coordinator is killed and its
 * machine's worker leaves at once, a standby would be in the minority and be downed, too.
 */
final class DowningWait {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration MARGIN = Duration.ofSeconds(3);

  private final ActorSystem<?> system;
  private final long maxWait;

  /** When a node was removed, by {@code host:port}; recent ones only. */
  private final Map<String, Long> removed = new ConcurrentHashMap<>();

  DowningWait(ActorSystem<?> system) {
    this.system = system;
    this.maxWait = maxWait(system).toNanos();
  }

  void removed(Address node) {
    long now = System.nanoTime();
    removed.values().removeIf(at -> now - at > maxWait);
    removed.put(node.host().get() + ":" + node.port().get(), now);
  }

  /**
   * Calls {@code then}, on any thread, once a current member has been removed or the downing
   * timeout has passed; immediately if the dead node has already been removed.
   *
   * @param dead the dead node, {@code host:port}; null if unknown
   */
  void await(@Nullable String dead, Runnable then) {
    poll(members(), System.nanoTime() + maxWait, dead, then);
  }

  private void poll(Set<UniqueAddress> before, long until, @Nullable String dead, Runnable then) {
    if (!members().containsAll(before) || recentlyRemoved(dead) || System.nanoTime() - until >= 0) {
      then.run();
      return;
    }
    try {
      Runnable again = () -> poll(before, until, dead, then);
      system.scheduler().scheduleOnce(POLL_INTERVAL, again, system.executionContext());
    } catch (IllegalStateException e) {
      then.run(); // The scheduler has ended with the actor system.
    }
  }

  /** Older removals are ignored: they were of another node with the same address. */
  private boolean recentlyRemoved(@Nullable String dead) {
    Long at = dead == null ? null : removed.get(dead);
    return at != null && System.nanoTime() - at <= maxWait;
  }

  private Set<UniqueAddress> members() {
    return NodeActorSystem.members(system)
        .map(Member::uniqueAddress)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Duration maxWait(ActorSystem<?> system) {
    Config akka = system.settings().config().getConfig("akka.cluster");
    return akka.getDuration("failure-detector.acceptable-heartbeat-pause")
        .plus(Downing.patience(system))
        .plus(MARGIN);
  }
}
