package org.estafette.training.monitor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Keeps the newest items, oldest first. */
final class RingBuffer<T> {
  private final ArrayDeque<T> items = new ArrayDeque<>();
  private final int capacity;

  RingBuffer(int capacity) {
    this.capacity = capacity;
  }

  void add(T item) {
    if (items.size() == capacity) {
      items.removeFirst();
    }
    items.addLast(item);
  }

  void clear() {
    items.clear();
  }

  List<T> all() {
    return new ArrayList<>(items);
  }
}
