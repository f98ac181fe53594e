package org.estafette.training.monitor;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.training.record.Metric;

/**
 * The recent events and their subscribers. Each event is numbered, stored and delivered under this
 * object's lock, so that no subscriber misses one or gets it twice.
 */
final class EventSubscribers {
  private final RingBuffer<LiveEvent> recent;
  private final List<Consumer<LiveEvent>> listeners = new ArrayList<>();
  private long next = 1;

  EventSubscribers(int keep) {
    this.recent = new RingBuffer<>(keep);
  }

  synchronized void add(Metric metric) {
    LiveEvent event = new LiveEvent(next++, metric);
    recent.add(event);
    List.copyOf(listeners).forEach(listener -> deliver(listener, event));
  }

  /** A subscriber that throws is removed: a reader's bug must not end the run. */
  private void deliver(Consumer<LiveEvent> listener, LiveEvent event) {
    try {
      listener.accept(event);
    } catch (RuntimeException e) {
      remove(listener);
    }
  }

  synchronized long next() {
    return next;
  }

  synchronized AutoCloseable follow(long lastSeen, Consumer<LiveEvent> listener) {
    // The same listener may subscribe twice, and each subscription is cancelled on its own.
    Consumer<LiveEvent> subscription = event -> listener.accept(event);
    listeners.add(subscription);
    if (lastSeen >= 0) {
      for (LiveEvent event : recent.all()) {
        if (event.id() > lastSeen && listeners.contains(subscription)) {
          deliver(subscription, event);
        }
      }
    }
    return () -> remove(subscription);
  }

  private synchronized void remove(Consumer<LiveEvent> listener) {
    listeners.removeIf(l -> l == listener);
  }
}
