package org.estafette.training.engine.torch;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.estafette.device.PendingCopy;

/** Work on vectors that another thread does while the training thread feeds the engine. */
final class BackgroundCopy implements PendingCopy {
  private final CompletableFuture<Void> work;

  private boolean awaited;

  BackgroundCopy(Executor executor, Runnable work) {
    this.work = CompletableFuture.runAsync(work, executor);
  }

  CompletionStage<?> done() {
    return work;
  }

  @Override
  public boolean arrived() {
    return work.isDone();
  }

  @Override
  public void await() {
    if (awaited) {
      return;
    }
    awaited = true;
    try {
      work.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
