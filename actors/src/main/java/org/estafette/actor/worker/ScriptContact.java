package org.estafette.actor.worker;

import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.training.process.LoopAnswer;
import org.estafette.training.process.LoopContact;
import org.estafette.training.process.ScriptLoop;
import org.jspecify.annotations.Nullable;

/**
 * Reports a script's loops to the run, and repeats each report until it is answered. The training
 * thread calls the methods of {@link LoopContact}, and the worker's actor all others.
 */
final class ScriptContact implements LoopContact {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);
  private static final String RETRY = "loop";

  private final TimerScheduler<WorkerMessage> timers;
  private final Consumer<WorkerMessage> actor;
  private final Consumer<ServerMessage> run;
  private WorkerMessage.@Nullable ScriptPlaced placed;
  private @Nullable ScriptLoop loop;
  private CompletableFuture<LoopAnswer> answer = new CompletableFuture<>();
  private long question;
  private boolean closed;

  ScriptContact(
      TimerScheduler<WorkerMessage> timers,
      Consumer<WorkerMessage> actor,
      Consumer<ServerMessage> run) {
    this.timers = timers;
    this.actor = actor;
    this.run = run;
  }

  @Override
  public synchronized Optional<Place> place() {
    return Optional.ofNullable(placed).map(p -> new Place(p.slot(), p.steps()));
  }

  @Override
  public LoopAnswer begin(ScriptLoop begun) {
    CompletableFuture<LoopAnswer> awaited = new CompletableFuture<>();
    synchronized (this) {
      if (placed == null || closed) {
        return LoopAnswer.NONE;
      }
      loop = begun;
      answer = awaited;
      question++;
    }
    actor.accept(new WorkerMessage.LoopBegun());
    return awaited.join();
  }

  /** Reports the loop again, because the run forgets a worker's loop when it registers anew. */
  synchronized void on(WorkerMessage.ScriptPlaced m) {
    placed = m;
    ask();
  }

  synchronized boolean hasPlaced(int incarnation) {
    return placed != null && placed.incarnation() == incarnation;
  }

  synchronized void ask() {
    if (placed != null && loop != null) {
      run.accept(new ServerMessage.LoopBegun(placed.slot(), placed.incarnation(), question, loop));
      timers.startSingleTimer(RETRY, new WorkerMessage.LoopBegun(), RETRY_INTERVAL);
    }
  }

  synchronized void on(WorkerMessage.LoopNoted m) {
    if (m.question() == question && loop != null) {
      timers.cancel(RETRY);
      // A server that takes over must number the steps as this one has.
      loop = m.answer().accepts() ? loop.startingAt(m.answer().start()) : null;
      answer.complete(m.answer());
    }
  }

  /** Unblocks a script that waits for the run's answer. */
  synchronized void close() {
    closed = true;
    answer.complete(LoopAnswer.NONE);
  }
}
