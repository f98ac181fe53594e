package org.estafette.actor.worker;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.estafette.notice.Notices;
import org.estafette.training.record.LongWait;

/**
 * The training threads of a node. A thread may outlive its actor, because a step is cancelled only
 * between layers, and uses the node's device until it ends.
 */
public final class TrainingThreads {
  private final Set<TrainingThread> running = ConcurrentHashMap.newKeySet();
  private final Set<ScoringThread> scoring = ConcurrentHashMap.newKeySet();

  /**
   * Starts a thread. Synchronized, because a concurrent call could prune the thread before it is
   * alive.
   */
  synchronized void start(TrainingThread thread) {
    running.removeIf(t -> !t.isAlive());
    running.add(thread);
    thread.start();
  }

  synchronized void start(ScoringThread thread) {
    scoring.removeIf(t -> !t.isAlive());
    scoring.add(thread);
    thread.start();
  }

  /** Number of threads that have loaded their model. */
  public int loaded() {
    return (int) running.stream().filter(TrainingThread::loaded).count();
  }

  /**
   * Ends all threads and waits for them; false if one was still in a step after {@code seconds}.
   * The code after a script's loop, which may save a large model, gets the time that it needs.
   */
  public boolean end(long seconds) {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    running.forEach(TrainingThread::end);
    scoring.forEach(ScoringThread::end);
    boolean ended = true;
    for (Thread t : Stream.concat(running.stream(), scoring.stream()).toList()) {
      String what =
          t instanceof TrainingThread script && script.afterLoop()
              ? "the code after the script's loop to end"
              : "a step or validation on this machine to end";
      try (var _ = LongWait.during(what, Notices.printer(System.err))) {
        t.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(until - System.nanoTime())));
        while (t.isAlive() && t instanceof TrainingThread training && training.afterLoop()) {
          t.join(100);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
      ended &= !t.isAlive();
    }
    return ended;
  }
}
