package org.estafette.actor.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.function.Function;
import org.estafette.actor.process.ProcessFailure;
import org.estafette.actor.protocol.WorkerMessage;
import org.jspecify.annotations.Nullable;

/**
 * Parent of a worker that a fault may kill, or whose training process may be lost: starts a
 * replacement after the downtime, as if its process had been restarted. If the worker stops or
 * fails for another reason, this actor does the same.
 */
final class WorkerRestarter {
  /** After this many lost processes in a row without a completed round, there is no replacement. */
  private static final int MAX_FAILED_STARTS = 4;

  private static final long LONGEST_PAUSE_SECONDS = 30;

  private final ActorContext<WorkerMessage> context;
  private final TimerScheduler<WorkerMessage> timers;
  private final Function<Integer, ActorRef<WorkerMessage>> start;
  private @Nullable ActorRef<WorkerMessage> worker;
  private int incarnations;
  private int lostInRow;

  private WorkerRestarter(
      ActorContext<WorkerMessage> context,
      TimerScheduler<WorkerMessage> timers,
      Function<ActorContext<WorkerMessage>, Function<Integer, ActorRef<WorkerMessage>>> start) {
    this.context = context;
    this.timers = timers;
    this.start = start.apply(context);
  }

  /**
   * @param start starts a worker as a child, given this actor's context and the number of workers
   *     before it
   */
  static Behavior<WorkerMessage> create(
      Function<ActorContext<WorkerMessage>, Function<Integer, ActorRef<WorkerMessage>>> start) {
    return Behaviors.setup(c ->
        Behaviors.withTimers(t -> {
          WorkerRestarter place = new WorkerRestarter(c, t, start);
          place.begin();
          return place.behavior();
        }));
  }

  private void begin() {
    ActorRef<WorkerMessage> next = start.apply(incarnations++);
    context.watch(next);
    worker = next;
  }

  private Behavior<WorkerMessage> behavior() {
    return Behaviors.receive(WorkerMessage.class)
        .onMessage(
            WorkerMessage.Restart.class,
            m -> {
              begin();
              return Behaviors.same();
            })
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
    if (process != null) {
      lostInRow = process.worked() ? 1 : lostInRow + 1;
      if (lostInRow < MAX_FAILED_STARTS) {
        long pause = lostInRow <= 2 ? 0 : Math.min(LONGEST_PAUSE_SECONDS, 1L << (lostInRow - 2));
        context.getLog().warn("{}\nAnother starts in {} s.", process.getMessage(), pause);
        timers.startSingleTimer(new WorkerMessage.Restart(), Duration.ofSeconds(pause));
        return Behaviors.same();
      }
    }
    throw failed.cause() instanceof RuntimeException e
        ? e
        : new IllegalStateException(failed.cause());
  }
}
