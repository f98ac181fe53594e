package org.estafette.actor.host;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Calls listeners one after the other on a thread of its own, so that they hold up neither the
 * channel nor an actor, and may take any lock. The thread ends when it has nothing to do.
 */
final class Callbacks implements Executor {
  private final Executor thread;
  private final Consumer<Throwable> failed;

  Callbacks(String name, Consumer<Throwable> failed) {
    this.failed = failed;
    ThreadPoolExecutor one =
        new ThreadPoolExecutor(
            1,
            1,
            250, // Nothing closes it, so its thread ends soon after the last call.
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("estafette-" + name).daemon().factory());
    one.allowCoreThreadTimeOut(true);
    this.thread = one;
  }

  @Override
  public void execute(Runnable call) {
    thread.execute(() -> {
      try {
        call.run();
      } catch (RuntimeException | Error e) {
        failed.accept(e);
      }
    });
  }
}
