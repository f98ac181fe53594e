package org.estafette.actor.cluster;

import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.estafette.actor.protocol.RunEnd;

/**
 * Something that a {@link Node} does. The node calls these methods in the order in which they stand
 * here. It is a class so that they stay within this package when a role is public.
 *
 * <p>{@code train} has a {@code ServerRole}, which can hold the run actor, and a {@code
 * GatewayRole}, which opens the ports for invited and paired machines. A standby adds a {@code
 * StandbyRole}, which starts that actor once its node is the oldest that can. {@code node} has a
 * {@code WorkerRole}. The process of {@code train --standby} has only a {@code LauncherRole}, which
 * keeps the cluster alive and reports processes that have died.
 */
abstract class Role {
  /** The Akka roles by which other nodes know this one. */
  abstract List<String> clusterRoles();

  /**
   * Joins or forms the cluster and spawns actors, on the guardian's thread. To continue there
   * later, send the guardian a task.
   */
  void spawn(ActorContext<Runnable> guardian) {}

  /**
   * Called by the thread that starts the node, possibly while {@link #spawn} runs. If it throws,
   * the node is closed.
   */
  void started(Node node) {}

  /** An actor that the guardian watches has ended. Called on the guardian's thread. */
  void terminated(Terminated actor) {}

  void workerDied(String key, int status) {}

  void stop(RunEnd end) {}

  /**
   * For how long the server has not touched the run's heartbeat file; empty if this role cannot
   * tell. It is called several times a second, and may block.
   */
  Optional<Duration> serverSilence() {
    return Optional.empty();
  }

  /** Whether another node takes this one's place if it loses its cluster. */
  boolean rejoins() {
    return false;
  }

  /** Ends whatever could keep the actor system from terminating. */
  void closing() {}

  /** Frees the role's resources, once no actor uses them any more. */
  void release() {}
}
