package org.estafette.actor.control;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.discovery.JoinException;

/**
 * Explains why a run ended on a node that the cluster has downed. Akka then terminates the node's
 * actor system without telling its actors why.
 */
public final class DownedNode {
  /** Maximum delay between a node's actors being stopped and it learning that it was downed. */
  private static final Duration NOTICE_DELAY = Duration.ofSeconds(2);

  private DownedNode() {}

  /**
   * Fails {@code result} when the actor system terminates by itself. It fails before the actors are
   * stopped: on a broken connection the transport may take a long time to shut down.
   */
  public static void watch(ActorSystem<?> system, CompletableFuture<?> result) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "estafette-downed",
            () -> {
              result.completeExceptionally(downed());
              return CompletableFuture.completedFuture(Done.getInstance());
            });
    system.getWhenTerminated().whenComplete((done, why) -> result.completeExceptionally(downed()));
  }

  static JoinException downed() {
    return JoinException.temporary(
        "this node is no longer in the cluster: it lost contact with the other nodes; the log shows"
            + " when");
  }

  /** The cause of {@code e}: that the node was downed, if it was, otherwise {@code e} itself. */
  public static RuntimeException orElse(RuntimeException e, ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    return cluster.isTerminated() || cluster.selfMember().status().equals(MemberStatus.down())
        ? downed()
        : e;
  }

  /** Like {@link #orElse}, for a node that has been a member: being removed counts as downed. */
  public static RuntimeException orElseAtMember(RuntimeException e, ActorSystem<?> system) {
    return Cluster.get(system).selfMember().status().equals(MemberStatus.removed())
        ? downed()
        : orElse(e, system);
  }

  /**
   * Fails a run whose actor was stopped before the run was over. Waits a little first: the cluster
   * stops the actor before the node learns that it was downed or that another server has taken
   * over, and those are better explanations than {@code e}.
   */
  public static void ended(CompletableFuture<?> result, RuntimeException e, ActorSystem<?> system) {
    if (result.isDone()) {
      return;
    }
    try {
      Runnable fail = () -> result.completeExceptionally(orElse(e, system));
      system.scheduler().scheduleOnce(NOTICE_DELAY, fail, system.executionContext());
    } catch (IllegalStateException stopped) {
      result.completeExceptionally(downed()); // The scheduler has ended with the actor system.
    }
  }
}
