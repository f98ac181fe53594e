package org.estafette.training.transport;

import java.lang.foreign.MemorySegment;
import org.estafette.algorithm.Packet;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.SizedPools;
import org.estafette.memory.WatchedLease;
import org.estafette.training.transport.PacketFrames.Kind;
import org.estafette.training.transport.PacketFrames.Meta;
import org.jspecify.annotations.Nullable;

/**
 * Puts the frames from one host in order, and together into packets. It never holds up the stream
 * on which they come, which others share: while there is no room for a packet, its frames wait here
 * and the sender's window stays closed. Thread-safe.
 */
final class InboundLink {
  /** What a packet counts for, apart from its payload, until its receiver has seen it. */
  private static final long PACKET_BYTES = 2L * Packet.MAX_HEAD;

  private final SizedPools pools;
  private final MemoryBudget.Account memory;
  private final Sink sink;
  private final @Nullable Arrived[] waiting = new Arrived[PacketFrames.WINDOW];
  private long next;
  private @Nullable Packet partial;
  private long filled;
  private boolean closed;

  /** Takes what has arrived, without blocking. */
  interface Sink {
    void greeted();

    /** Call {@code seen} once the receiver has had the packet. */
    void packet(Packet packet, Runnable seen);
  }

  /**
   * The state of the link, for its sender.
   *
   * @param next the first frame that has not been taken
   * @param arrived bit i is set if frame {@code next + i} waits here
   */
  record Ack(long next, long arrived) {}

  private record Arrived(Meta meta, Lease payload, long bytes) {}

  InboundLink(SizedPools pools, MemoryBudget.Account memory, Sink sink) {
    this.pools = pools;
    this.memory = memory;
    this.sink = sink;
  }

  /** Takes over a frame that is no acknowledgement; returns null if the link is closed. */
  synchronized @Nullable Ack received(long sequence, Meta meta, Lease payload, long bytes) {
    boolean inWindow = sequence >= next && sequence - next < waiting.length;
    if (!closed && meta.kind() != Kind.POLL && inWindow && waiting[index(sequence)] == null) {
      waiting[index(sequence)] = new Arrived(meta, payload, bytes);
    } else {
      payload.close();
    }
    if (closed) {
      return null;
    }
    for (Arrived frame; (frame = waiting[index(next)]) != null && take(frame); next++) {
      waiting[index(next)] = null;
      frame.payload().close();
    }
    long arrived = 0;
    for (int i = 0; i < waiting.length; i++) {
      arrived |= waiting[index(next + i)] == null ? 0 : 1L << i;
    }
    return new Ack(next, arrived);
  }

  private int index(long sequence) {
    return (int) (sequence % waiting.length);
  }

  /** Returns false if it has to wait for memory. */
  private boolean take(Arrived frame) {
    switch (frame.meta().kind()) {
      case FIRST -> {
        return begin(frame);
      }
      case MORE -> append(frame);
      case GREETING -> {
        if (next == 0) {
          sink.greeted();
        }
      }
      default -> {}
    }
    return true;
  }

  private boolean begin(Arrived frame) {
    dropPartial();
    long length = frame.meta().value();
    long bytes = Math.max(0, length);
    if (!memory.take(PACKET_BYTES + bytes)) {
      return false;
    }
    byte[] head = frame.meta().head();
    Runnable closing = () -> memory.giveBack(bytes);
    if (length == PacketFrames.NO_PAYLOAD) {
      deliver(Packet.of(head));
    } else if (bytes > 0 && frame.bytes() == bytes) {
      deliver(new Packet(head, new WatchedLease(frame.payload().retain(), closing), bytes));
    } else {
      partial = new Packet(head, new WatchedLease(pools.leaseBytes(bytes), closing), bytes);
      filled = 0;
      append(frame);
    }
    return true;
  }

  private void append(Arrived frame) {
    Packet packet = partial;
    if (packet == null || packet.payload() == null || frame.bytes() > packet.bytes() - filled) {
      dropPartial(); // No sender of ours does this.
      return;
    }
    MemorySegment.copy(
        segment(frame.payload()), 0, segment(packet.payload()), filled, frame.bytes());
    filled += frame.bytes();
    if (filled == packet.bytes()) {
      partial = null;
      deliver(packet);
    }
  }

  private static MemorySegment segment(Lease lease) {
    return ((Float32Vector) lease.vector()).segment();
  }

  private void deliver(Packet packet) {
    sink.packet(packet, () -> memory.giveBack(PACKET_BYTES));
  }

  private void dropPartial() {
    if (partial != null) {
      partial.close();
      partial = null;
      memory.giveBack(PACKET_BYTES);
    }
  }

  synchronized void close() {
    closed = true;
    dropPartial();
    for (int i = 0; i < waiting.length; i++) {
      Arrived frame = waiting[i];
      if (frame != null) {
        frame.payload().close();
        waiting[i] = null;
      }
    }
  }
}
