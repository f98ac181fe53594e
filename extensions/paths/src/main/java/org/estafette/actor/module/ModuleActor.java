package org.estafette.actor.module;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Stands for a module server among a node's actors: either ends when the other does. */
public final class ModuleActor {
  private record Ended(@Nullable Throwable failure) {}

  private ModuleActor() {}

  public static void spawn(ActorContext<?> parent, ModuleHost host) {
    parent.watch(
        parent.spawn(Behaviors.<Ended>setup(context -> watching(context, host)), "modules"));
  }

  private static Behavior<Ended> watching(ActorContext<Ended> context, ModuleHost host) {
    context.pipeToSelf(host.ended(), (_, failure) -> new Ended(failure));
    return Behaviors.receive(Ended.class)
        .onMessage(Ended.class, ModuleActor::stop)
        .onSignal(
            PostStop.class,
            _ -> {
              host.leaveNow();
              return Behaviors.same();
            })
        .build();
  }

  private static Behavior<Ended> stop(Ended ended) {
    Throwable failure = ended.failure();
    if (failure == null) {
      return Behaviors.stopped();
    }
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    throw cause instanceof RuntimeException e
        ? e
        : new IllegalStateException("the module server cannot go on: " + cause, cause);
  }
}
