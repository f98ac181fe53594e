package org.estafette.training.transport;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.estafette.algorithm.Update;
import org.jspecify.annotations.Nullable;

/**
 * Where a port's updates go, by their destination. A model can overtake the control message that
 * gives its worker a slot, so an update may wait a moment for its sink.
 */
final class Sinks implements AutoCloseable {
  private final Map<Long, Consumer<Update>> sinks = new ConcurrentHashMap<>();
  private final Map<Long, List<Update>> early = new HashMap<>();
  private final Duration patience;

  Sinks(Duration patience) {
    this.patience = patience;
  }

  synchronized void register(long destination, Consumer<Update> sink) {
    early.getOrDefault(destination, List.of()).forEach(sink);
    early.remove(destination);
    sinks.put(destination, sink); // Only now, or a later update could overtake those.
  }

  void unregister(long destination, Consumer<Update> sink) {
    sinks.remove(destination, sink);
  }

  @Nullable Consumer<Update> get(long destination) {
    return sinks.get(destination);
  }

  long count(LongPredicate destinations) {
    return sinks.keySet().stream().filter(destinations::test).count();
  }

  /** Delivers an update once its sink is there, or calls {@code dropped} if none comes in time. */
  synchronized void deliverSoon(long destination, Update update, Runnable dropped) {
    Consumer<Update> sink = sinks.get(destination);
    if (sink != null) {
      sink.accept(update);
      return;
    }
    early.computeIfAbsent(destination, _ -> new ArrayList<>()).add(update);
    CompletableFuture.delayedExecutor(patience.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> expire(destination, update, dropped));
  }

  private synchronized void expire(long destination, Update update, Runnable dropped) {
    List<Update> waiting = early.get(destination);
    if (waiting != null && waiting.remove(update)) {
      update.discard();
      dropped.run();
    }
  }

  @Override
  public synchronized void close() {
    early.values().forEach(waiting -> waiting.forEach(Update::discard));
    early.clear();
  }
}
