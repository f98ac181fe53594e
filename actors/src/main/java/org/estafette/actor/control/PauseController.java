package org.estafette.actor.control;

import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/**
 * Pauses and resumes a run. The run's clock and pausable timers stop at once; workers stop after
 * their current step, and report that. Either message may be lost: a worker that sends something
 * during a pause is told to pause again, and one that reports a pause that is over is told to
 * resume. Used by the actor's thread.
 */
public final class PauseController {
  // A step of a large model may take longer; the command is answered without waiting for it.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final TimerScheduler<ServerMessage> timers;
  private final PausableTimers<ServerMessage> pausable;
  private final EventLog log;
  private final TreeSet<PeerId> stillRunning = new TreeSet<>();
  private long pause;
  private String by = "";
  private @Nullable CompletableFuture<Reply> reply;

  public PauseController(
      TimerScheduler<ServerMessage> timers, PausableTimers<ServerMessage> pausable, EventLog log) {
    this.timers = timers;
    this.pausable = pausable;
    this.log = log;
  }

  public boolean paused() {
    return pausable.paused();
  }

  /** Whether the run is in a pause that began under that name. */
  public boolean pausedBy(String name) {
    return paused() && by.equals(name);
  }

  public void pause(ServerMessage.Pause m, Collection<RegisteredWorker> workers) {
    if (paused()) {
      m.reply().complete(new Reply.Done("already paused by " + by));
      return;
    }
    pausable.pause();
    pause++;
    by = m.by();
    log.event(Metric.RunKind.PAUSED, "paused by " + by);
    reply = m.reply();
    stillRunning.clear();
    for (RegisteredWorker e : workers) {
      stillRunning.add(e.id());
      e.tell(new WorkerMessage.Pause(pause));
    }
    timers.startSingleTimer(new ServerMessage.PauseOverdue(pause), TIMEOUT);
    answerIfAllPaused();
  }

  public void resume(ServerMessage.Resume m, Collection<RegisteredWorker> workers) {
    if (!paused()) {
      m.reply().complete(new Reply.Done("was not paused"));
      return;
    }
    answer(new Reply.Done("paused by " + by + ", and resumed meanwhile by " + m.by()));
    double pausedSeconds = pausable.resume();
    String text = Texts.format("resumed by %s after %.1f s", m.by(), pausedSeconds);
    log.event(Metric.RunKind.RESUMED, text);
    workers.forEach(e -> e.tell(new WorkerMessage.Resume(pause)));
    m.reply().complete(new Reply.Done(text));
  }

  /** The run ends: restarts the clock and the timers, but does not resume the workers. */
  public void over() {
    answer(new Reply.Done("paused by " + by + "; the run is ending"));
    pausable.resume();
  }

  /** Tells a worker that has just joined or sent something to pause if the run is paused. */
  public void tell(@Nullable RegisteredWorker worker) {
    if (paused() && worker != null) {
      worker.tell(new WorkerMessage.Pause(pause));
    }
  }

  public void workerPaused(ServerMessage.WorkerPaused m, @Nullable RegisteredWorker worker) {
    if (worker == null || worker.incarnation() != m.incarnation()) {
      return;
    }
    if (paused() && m.pause() == pause) {
      stillRunning.remove(worker.id());
      answerIfAllPaused();
    } else if (!paused()) {
      worker.tell(new WorkerMessage.Resume(pause)); // It missed the first resume message.
    }
  }

  public void gone(PeerId worker) {
    stillRunning.remove(worker);
    answerIfAllPaused();
  }

  public void overdue(ServerMessage.PauseOverdue m) {
    if (m.pause() == pause) {
      String late = stillRunning.stream().map(PeerId::toString).collect(Collectors.joining(", "));
      answer(new Reply.Done("paused by " + by + "; still in a step: " + late));
    }
  }

  private void answerIfAllPaused() {
    if (paused() && stillRunning.isEmpty()) {
      answer(new Reply.Done("paused by " + by + ": all workers have paused"));
    }
  }

  private void answer(Reply outcome) {
    if (reply != null) {
      reply.complete(outcome);
      reply = null;
      timers.cancel(new ServerMessage.PauseOverdue(pause));
    }
  }
}
