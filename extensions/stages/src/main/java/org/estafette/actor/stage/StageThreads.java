package org.estafette.actor.stage;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/** The stages' threads of a node. Thread-safe. */
public final class StageThreads {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Set<StageThread> running = ConcurrentHashMap.newKeySet();

  synchronized void start(StageThread thread) {
    running.removeIf(t -> !t.isAlive());
    running.add(thread);
    thread.start();
  }

  public boolean loading() {
    return running.stream().anyMatch(StageThread::loading);
  }

  /** Ends them, and waits. Must come before the port and the parts are closed. */
  public void end() {
    running.forEach(StageThread::end);
    try {
      for (StageThread thread : running) {
        if (!thread.join(PATIENCE)) {
          LoggerFactory.getLogger(StageThreads.class)
              .warn("{} did not end in {} s", thread.getName(), PATIENCE.toSeconds());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
