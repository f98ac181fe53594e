package org.estafette.actor.control;

import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.estafette.training.run.PausableClock;

/**
 * Timers of an actor that stop while the run is paused, together with its clock: a timeout or a
 * grace window has the same time left after the pause as before it. For timeouts that have nothing
 * to do with the training, such as an unreachable node, use the actor's own timers.
 *
 * <p>Used by the actor's thread.
 */
public final class PausableTimers<M> {
  private final TimerScheduler<M> timers;
  private final PausableClock clock;
  private final Map<Object, Pending<M>> pending = new HashMap<>();
  private boolean paused;

  private record Pending<M>(M message, double due) {}

  public PausableTimers(TimerScheduler<M> timers, PausableClock clock) {
    this.timers = timers;
    this.clock = clock;
  }

  public void start(Object key, M message, double seconds) {
    pending.put(key, new Pending<>(message, clock.getAsDouble() + seconds));
    if (!paused) {
      run(key, message, seconds);
    }
  }

  private void run(Object key, M message, double seconds) {
    timers.startSingleTimer(key, message, Duration.ofNanos((long) (Math.max(0, seconds) * 1e9)));
  }

  public void cancel(Object key) {
    pending.remove(key);
    timers.cancel(key);
  }

  public void cancelAll() {
    pending.keySet().forEach(timers::cancel);
    pending.clear();
  }

  /** Must be called when a timer's message has arrived. */
  public void fired(Object key) {
    pending.remove(key);
  }

  public void pause() {
    if (!paused) {
      paused = true;
      clock.stop();
      pending.keySet().forEach(timers::cancel);
    }
  }

  /** Starts both again; returns the seconds that they were stopped. */
  public double resume() {
    if (!paused) {
      return 0;
    }
    paused = false;
    double pausedSeconds = clock.start();
    double now = clock.getAsDouble();
    pending.forEach((key, p) -> run(key, p.message(), p.due() - now));
    return pausedSeconds;
  }

  public boolean paused() {
    return paused;
  }
}
