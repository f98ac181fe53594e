package org.estafette.actor.worker;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Blocks a training thread between two local steps, or before the first step of its next round.
 * Thread-safe.
 */
final class PauseGate {
  private boolean closed;
  private boolean inRound;
  private boolean held;
  private @Nullable Runnable onPaused;

  /**
   * Closes the gate.
   *
   * @param callback called once, when no step is running any more
   */
  synchronized void close(Runnable callback) {
    closed = true;
    onPaused = callback;
    notifyIfPaused();
  }

  synchronized void open() {
    closed = false;
    onPaused = null;
    notifyAll();
  }

  synchronized void enter() {
    inRound = true;
  }

  synchronized void leave() {
    inRound = false;
    notifyIfPaused();
  }

  /** Makes a blocked thread check again whether its round is over. */
  synchronized void wakeUp() {
    notifyAll();
  }

  /**
   * Blocks while the gate is closed and the round is not over.
   *
   * @return how long it blocked, in nanoseconds
   */
  synchronized long pass(BooleanSupplier over) {
    if (!closed) {
      return 0;
    }
    long began = System.nanoTime();
    held = true;
    try {
      while (closed && !over.getAsBoolean()) {
        notifyIfPaused();
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      held = false;
    }
    return System.nanoTime() - began;
  }

  private void notifyIfPaused() {
    Runnable callback = onPaused;
    if (closed && callback != null && (held || !inRound)) {
      onPaused = null;
      callback.run();
    }
  }
}
