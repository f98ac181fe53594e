package org.estafette.actor.worker;

import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.protocol.WorkerMessage;

/**
 * Pauses a worker with the run: stops its clock, the participant's timers and the training thread.
 * Reports this repeatedly until the worker is resumed. Used by the worker's actor.
 */
final class WorkerPause {
  private static final String REPORT_TIMER = "halted";
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);

  private final TimerScheduler<WorkerMessage> timers;
  private final PausableTimers<WorkerMessage> own;
  private final TrainingThread thread;
  private final LongConsumer reportPaused;
  private long pause;

  /**
   * @param reportPaused reports to the run's actor that the worker has paused
   */
  WorkerPause(
      TimerScheduler<WorkerMessage> timers,
      PausableTimers<WorkerMessage> own,
      TrainingThread thread,
      LongConsumer reportPaused) {
    this.timers = timers;
    this.own = own;
    this.thread = thread;
    this.reportPaused = reportPaused;
  }

  /**
   * May be called more than once for the same pause.
   *
   * @param deliver called by the training thread when no step is running any more
   */
  void pause(WorkerMessage.Pause m, Consumer<WorkerMessage> deliver) {
    if (m.pause() > pause) {
      pause = m.pause();
      own.pause();
      thread.pause(() -> deliver.accept(new WorkerMessage.Paused(m.pause())));
    }
  }

  /** The training thread has paused. */
  void threadPaused(long inPause) {
    if (inPause == pause && own.paused()) {
      reportPaused.accept(inPause);
      timers.startSingleTimer(
          REPORT_TIMER, new WorkerMessage.TimerDue(REPORT_TIMER), REPORT_INTERVAL);
    }
  }

  /** A timer has fired; false if it is not this object's. */
  boolean due(String timer) {
    if (!timer.equals(REPORT_TIMER)) {
      return false;
    }
    threadPaused(pause);
    return true;
  }

  void resume(WorkerMessage.Resume m) {
    if (m.pause() >= pause && own.paused()) {
      timers.cancel(REPORT_TIMER);
      own.resume();
      thread.resume();
    }
  }
}
