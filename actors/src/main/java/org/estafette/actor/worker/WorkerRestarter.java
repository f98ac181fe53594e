package org.estafette.actor.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import org.estafette.actor.control.Actors;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.training.process.ProcessFailure;
import org.jspecify.annotations.Nullable;

/**
 * Parent of a worker that a fault may kill, or whose training process may be lost: starts a
 * replacement after the downtime, as if its process had been restarted. If the worker stops or
 * fails for another reason, this actor does the same.
 */
final class WorkerRestarter {
  /** Delay before a restart, from the third lost process in a row. */
  private static final long BACKOFF_SECONDS = 2;

  private final ActorContext<WorkerMessage> context;
  private final TimerScheduler<WorkerMessage> timers;
  private final WorkerSetup setup;
  private @Nullable ActorRef<WorkerMessage> worker;
  private int incarnations;
  private int consecutiveFailures;

  private WorkerRestarter(
      ActorContext<WorkerMessage> context,
      TimerScheduler<WorkerMessage> timers,
      WorkerSetup setup) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
  }

  static Behavior<WorkerMessage> create(WorkerSetup setup) {
    return Actors.withTimers(
        (context, timers) -> new WorkerRestarter(context, timers, setup).start());
  }

  private void begin() {
    ActorRef<WorkerMessage> next =
        WorkerSpawner.start(context, setup, "incarnation-" + ++incarnations, consecutiveFailures);
    context.watch(next);
    worker = next;
  }

  private Behavior<WorkerMessage> start() {
    begin();
    return Behaviors.receive(WorkerMessage.class)
        .onMessage(WorkerMessage.Restart.class, Actors.staying(_ -> begin()))
        .onMessage(
            WorkerMessage.Stop.class,
            m -> {
              ActorRef<WorkerMessage> now = worker;
              if (now == null) {
                return Behaviors.stopped();
              }
              now.tell(m);
              return Behaviors.same();
            })
        .onSignal(Terminated.class, this::ended)
        .build();
  }

  private Behavior<WorkerMessage> ended(Terminated t) {
    worker = null;
    if (!(t instanceof ChildFailed failed)) {
      return Behaviors.stopped();
    }
    if (failed.cause() instanceof WorkerFaults.Killed killed) {
      context.getLog().info("{}", killed.getMessage());
      if (Double.isInfinite(killed.downtime())) {
        return Behaviors.stopped();
      }
      timers.startSingleTimer(
          new WorkerMessage.Restart(), Duration.ofNanos((long) (killed.downtime() * 1e9)));
      return Behaviors.same();
    }
    ProcessFailure process = ProcessFailure.in(failed.cause());
    if (process != null && !process.isLast(consecutiveFailures)) {
      consecutiveFailures = process.inARow(consecutiveFailures);
      long backoff = consecutiveFailures <= 2 ? 0 : BACKOFF_SECONDS;
      context.getLog().warn("{}\nRestarting it in {} s.", process.getMessage(), backoff);
      timers.startSingleTimer(new WorkerMessage.Restart(), Duration.ofSeconds(backoff));
      return Behaviors.same();
    }
    throw failed.cause() instanceof RuntimeException e
        ? e
        : new IllegalStateException(failed.cause());
  }
}
