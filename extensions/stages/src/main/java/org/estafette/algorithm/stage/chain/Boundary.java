package org.estafette.algorithm.stage.chain;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.estafette.algorithm.Packet;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Require;

/** A stage's link to one neighbour: what has arrived from there, and how numbers cross. */
final class Boundary {
  private final int host;
  private final boolean eightBits;
  private final int capacity;
  private final Deque<Arrived> arrived = new ArrayDeque<>();

  /** The buffer for activations and gradients that are sent in 8 bits. */
  private Float32Vector unpacked = Float32Vector.allocate(0);

  private record Arrived(long microBatch, Packet packet) {}

  /**
   * @param capacity the most micro-batches that can be under way
   */
  Boundary(int host, boolean eightBits, int capacity) {
    this.host = host;
    this.eightBits = eightBits;
    this.capacity = capacity;
  }

  int host() {
    return host;
  }

  /** Takes the packet over, unless it throws. */
  void add(long microBatch, Packet packet) {
    Require.argument(
        arrived.size() != capacity,
        "more than %s micro-batches at once (expected the same schedule as here)",
        capacity);
    arrived.add(new Arrived(microBatch, packet));
  }

  boolean isEmpty() {
    return arrived.isEmpty();
  }

  /** The numbers of the oldest packet, valid until {@link #release}. */
  Float32Vector peek(long microBatch, long count) {
    Arrived next = arrived.element();
    Require.argument(
        next.microBatch() == microBatch,
        "micro-batch %s from host %s (expected %s)",
        next.microBatch(),
        host,
        microBatch);
    if (!eightBits) {
      return Post.payload(next.packet(), count * Float.BYTES);
    }
    Float32Vector numbers = room(0, count);
    EightBits.unpack(Post.payload(next.packet(), EightBits.bytes(count)).segment(), numbers);
    return numbers;
  }

  /** Closes the oldest packet. */
  void release() {
    arrived.remove().packet().close();
  }

  /** Sends the numbers that {@code compute} writes. */
  void send(Post post, ChainMessage message, long count, Consumer<Float32Vector> compute) {
    if (!eightBits) {
      post.send(host, message, count * Float.BYTES, compute);
      return;
    }
    Float32Vector numbers = room(1, count);
    compute.accept(numbers);
    post.send(host, message, EightBits.bytes(count), to -> EightBits.pack(numbers, to.segment()));
  }

  /** One of two vectors, as the last stage reads from a boundary while it writes to it. */
  private Float32Vector room(int which, long count) {
    if (unpacked.length() < 2 * count) {
      unpacked = Float32Vector.allocate(2 * count);
    }
    return new Span(which * count, count).of(unpacked);
  }

  void clear() {
    while (!arrived.isEmpty()) {
      release();
    }
  }
}
