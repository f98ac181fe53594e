package org.estafette.actor.manage;

import akka.actor.ActorSystem;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Akka Management's liveness check: the actor system is running. It also passes while the node
 * waits for a run or the run is paused; only readiness depends on that.
 */
public final class Liveness implements Supplier<CompletionStage<Boolean>> {
  private final ActorSystem system;

  public Liveness(ActorSystem system) {
    this.system = system;
  }

  @Override
  public CompletionStage<Boolean> get() {
    return CompletableFuture.supplyAsync(
        () -> !system.whenTerminated().isCompleted(), system.dispatcher());
  }
}
