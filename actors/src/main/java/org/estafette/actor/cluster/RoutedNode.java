package org.estafette.actor.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.jspecify.annotations.Nullable;

/** A node that is replaced by one on another route when its own fails. */
final class RoutedNode implements JoinedNode {
  /** One way of taking part, and what follows its failure. */
  record Attempt(JoinedNode node, Successor successor) {}

  /** Is asked once the node that failed is closed. */
  interface Successor {
    /**
     * Starts the next attempt. It may block, and can be interrupted.
     *
     * @throws RuntimeException if there is no other route; the node ends with it
     */
    Attempt after(RuntimeException failure);
  }

  private final CompletableFuture<RunResult> result = new CompletableFuture<>();
  private final Thread thread;
  private final Object lock = new Object();

  // Guarded by the lock. The node is null between two attempts.
  private @Nullable JoinedNode node;
  private @Nullable RunEnd stopped;
  private boolean starting;

  private RoutedNode(Attempt first) {
    this.node = first.node();
    this.thread = Thread.ofPlatform().daemon().name("estafette-route").unstarted(() -> run(first));
  }

  static RoutedNode follow(Attempt first) {
    RoutedNode routed = new RoutedNode(first);
    routed.thread.start();
    return routed;
  }

  private void run(Attempt first) {
    try {
      Attempt attempt = first;
      while (attempt != null) {
        try {
          CompletableFuture.anyOf(attempt.node().result(), result).get();
          if (!result.isDone()) {
            result.complete(attempt.node().result().get());
          }
          return;
        } catch (ExecutionException e) {
          if (!(e.getCause() instanceof RuntimeException why)) {
            throw e;
          }
          attempt = replace(attempt, why);
        }
      }
    } catch (ExecutionException e) {
      result.completeExceptionally(e.getCause());
    } catch (InterruptedException | RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }

  /** Null if the node has been stopped meanwhile. */
  private @Nullable Attempt replace(Attempt failed, RuntimeException why) {
    synchronized (lock) {
      if (stopped != null) {
        throw why;
      }
      node = null;
    }
    failed.node().close();
    synchronized (lock) {
      if (stopped != null) {
        result.complete(new RunResult(stopped, null, ""));
        return null;
      }
      starting = true;
    }
    Attempt next = null;
    try {
      next = failed.successor().after(why);
      return next;
    } finally {
      synchronized (lock) {
        starting = false;
        boolean _ = Thread.interrupted(); // Otherwise the new node could not be awaited.
        node = next == null ? null : next.node();
        if (node != null && stopped != null) {
          node.stop(stopped);
        }
      }
    }
  }

  @Override
  public CompletableFuture<RunResult> result() {
    return result.copy();
  }

  @Override
  public void stop(RunEnd end) {
    synchronized (lock) {
      stopped = end;
      if (node != null) {
        node.stop(end);
      } else if (starting) {
        thread.interrupt();
      }
    }
  }

  @Override
  public void lose(JoinException why) {
    synchronized (lock) {
      stopped = new RunEnd.Other("lost");
      if (node != null) {
        node.lose(why);
      } else {
        result.completeExceptionally(why);
      }
    }
  }

  @Override
  public void close() {
    synchronized (lock) {
      stopped = new RunEnd.Other("closed");
      if (starting) {
        thread.interrupt();
      }
    }
    result.complete(new RunResult(new RunEnd.Other("closed"), null, ""));
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    JoinedNode last;
    synchronized (lock) {
      last = node;
      node = null;
    }
    if (last != null) {
      last.close();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
