package org.estafette.actor.https;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.estafette.format.download.Retries;
import org.jspecify.annotations.Nullable;

/** The blocked calls of a socket, which all fail when it ends. Thread-safe. */
final class Waits {
  static final String CLOSED_HERE = "the connection was closed";
  static final String CLOSED_THERE = "the other end closed the connection";
  static final String LOST = "the connection was lost";

  /** How long a closed socket may take to deliver what was sent. */
  static final int GOODBYE_SECONDS = 5;

  private final Set<CompletableFuture<?>> blocked = ConcurrentHashMap.newKeySet();
  private final AtomicReference<@Nullable String> reason = new AtomicReference<>();

  /** Starts an operation unless the socket has ended, and waits for it. */
  @SuppressWarnings("CollectionUndefinedEquality") // Identity is meant.
  <T> T await(Supplier<? extends CompletionStage<T>> operation) throws IOException {
    CompletableFuture<T> result = new CompletableFuture<>();
    blocked.add(result);
    try {
      if (reason.get() != null) {
        throw new IOException(reason.get());
      }
      var _ =
          operation
              .get()
              .whenComplete((value, e) -> {
                var _ = e == null ? result.complete(value) : result.completeExceptionally(e);
              });
      return result.get();
    } catch (ExecutionException e) {
      String known = reason.get();
      throw new IOException(known == null ? LOST : known, e.getCause());
    } catch (InterruptedException e) {
      // The operation goes on, so a later one would miss a message.
      end("a thread was interrupted while it used the connection");
      throw Retries.interrupted();
    } finally {
      blocked.remove(result);
    }
  }

  /** Makes all present and future calls fail. The first reason stays. */
  void end(String why) {
    reason.compareAndSet(null, why);
    blocked.forEach(call -> call.completeExceptionally(new IOException(why)));
  }
}
