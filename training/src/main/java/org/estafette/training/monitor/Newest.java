package org.estafette.training.monitor;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Consumer;

/** A set that keeps only its newest elements, for what grows with each node that comes and goes. */
public final class Newest<T> {
  /** How many workers that are gone are remembered. */
  static final int DEPARTED = 256;

  private final SequencedSet<T> elements = new LinkedHashSet<>();
  private final int capacity;
  private final Consumer<T> dropped;

  /** {@code dropped} receives the oldest element when that has to make room. */
  public Newest(int capacity, Consumer<T> dropped) {
    this.capacity = capacity;
    this.dropped = dropped;
  }

  public void add(T element) {
    elements.addLast(element);
    if (elements.size() > capacity) {
      dropped.accept(elements.removeFirst());
    }
  }

  public boolean contains(T element) {
    return elements.contains(element);
  }

  /** Returns whether it was there. */
  public boolean remove(T element) {
    return elements.remove(element);
  }
}
