package org.estafette.actor.monitor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Keeps the newest items, oldest first. */
final class RingBuffer<T> {
  private final ArrayDeque<T> kept;
  private final int most;

  RingBuffer(int most) {
    this.kept = new ArrayDeque<>();
    this.most = most;
  }

  void add(T item) {
    if (kept.size() == most) {
      kept.removeFirst();
    }
    kept.addLast(item);
  }

  List<T> all() {
    return new ArrayList<>(kept);
  }
}
