package org.estafette.training.transport;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.estafette.algorithm.Packet;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.training.transport.PacketFrames.Kind;
import org.estafette.training.transport.PacketFrames.Meta;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the packets for one host into frames, and keeps each until it is acknowledged. A frame is
 * repeated only if something that was sent after it has been answered. When answers are overdue,
 * the link sends a small poll, so a slow link never carries a frame twice. Thread-safe.
 */
final class OutboundLink {
  /** Transmissions whose times are kept. */
  private static final int TIMED = 4 * PacketFrames.WINDOW;

  /** A timer that is later than this means that this machine has slept, not the other. */
  private static final long MAX_TIMER_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Wire wire;
  private final PacketPort.Patience patience;
  private final LinkPace pace = new LinkPace();
  private final Deque<Piece> queued = new ArrayDeque<>();
  private final Deque<Piece> underWay = new ArrayDeque<>();
  private final long[] sentAt = new long[TIMED];
  private long nextSequence;
  private long transmissions;
  private long bytesUnderWay;

  /** Since when it has waited for an answer, or for that to the latest poll. */
  private long waitingSince;

  private long silence;
  private int polls;
  private boolean armed;
  private boolean relayed;
  private boolean closed;

  /** What a link needs from its port. No method blocks. */
  interface Wire {
    /** Sends a frame once, or loses it. Takes over the payload. */
    void transmit(long sequence, Meta meta, Lease payload, long bytes);

    void after(long nanos, Runnable action);

    /** The link has given up, and is closed. */
    void failed();
  }

  private static final class Piece {
    final Kind kind;
    final long length;
    final byte[] head;
    final Lease payload;
    final long bytes;
    @Nullable CompletableFuture<Void> acknowledged;
    long sequence;
    long transmission;

    Piece(Kind kind, long length, byte[] head, Lease payload, long bytes) {
      this.kind = kind;
      this.length = length;
      this.head = head;
      this.payload = payload;
      this.bytes = bytes;
    }
  }

  /** The rest of a leased vector. */
  private record Slice(Lease whole, FlatVector vector) implements Lease {
    @Override
    public Lease retain() {
      whole.retain();
      return this;
    }

    @Override
    public void close() {
      whole.close();
    }
  }

  OutboundLink(Wire wire, PacketPort.Patience patience) {
    this.wire = wire;
    this.patience = patience;
  }

  /** Takes over a packet. */
  synchronized void send(Packet packet) {
    Lease payload = packet.payload();
    if (payload == null) {
      add(new Piece(Kind.FIRST, PacketFrames.NO_PAYLOAD, packet.head(), PacketPort.EMPTY, 0));
      return;
    }
    long length = packet.bytes();
    add(new Piece(Kind.FIRST, length, packet.head(), payload.retain(), piece(length)));
    for (long at = PacketFrames.MAX_BYTES; at < length; at += PacketFrames.MAX_BYTES) {
      FlatVector rest =
          Float32Vector.wrap(((Float32Vector) payload.vector()).segment().asSlice(at));
      Lease slice = new Slice(payload.retain(), rest);
      add(new Piece(Kind.MORE, 0, PacketFrames.NO_HEAD, slice, piece(length - at)));
    }
    payload.close();
  }

  private static long piece(long left) {
    return Math.min(left, PacketFrames.MAX_BYTES);
  }

  /**
   * Sends a frame that belongs to no packet, and takes over its payload.
   *
   * @return completed when it is acknowledged, under this link's lock; cancelled if it never is
   */
  synchronized CompletableFuture<Void> send(Kind kind, Lease payload, long bytes) {
    CompletableFuture<Void> acknowledged = new CompletableFuture<>();
    Piece piece = new Piece(kind, 0, PacketFrames.NO_HEAD, payload, bytes);
    piece.acknowledged = acknowledged;
    add(piece);
    return acknowledged;
  }

  private void add(Piece piece) {
    if (closed) {
      abandon(piece);
    } else {
      queued.add(piece);
      fillWindow();
    }
  }

  private void fillWindow() {
    while (!queued.isEmpty()
        && underWay.size() < PacketFrames.WINDOW
        && bytesUnderWay + queued.getFirst().bytes <= pace.window()) {
      if (underWay.isEmpty()) {
        waitingSince = System.nanoTime();
      }
      Piece piece = queued.removeFirst();
      piece.sequence = nextSequence++;
      underWay.add(piece);
      bytesUnderWay += piece.bytes;
      transmit(piece);
    }
    if (!armed && !underWay.isEmpty()) {
      armed = true;
      wire.after(pace.timeout(0), this::onTimer);
    }
  }

  private void transmit(Piece piece) {
    piece.transmission = stamp();
    Meta meta = new Meta(piece.kind, relayed, piece.transmission, piece.length, piece.head);
    wire.transmit(piece.sequence, meta, piece.payload.retain(), piece.bytes);
  }

  private long stamp() {
    sentAt[(int) (transmissions % TIMED)] = System.nanoTime();
    return transmissions++;
  }

  /** {@code next} is the first frame that the receiver has not taken. */
  synchronized void acknowledged(long next, Meta ack) {
    long answered = ack.transmission();
    if (closed || next < 0 || next > nextSequence || answered < 0 || answered >= transmissions) {
      return;
    }
    long before = bytesUnderWay;
    while (!underWay.isEmpty() && underWay.getFirst().sequence < next) {
      Piece piece = underWay.removeFirst();
      bytesUnderWay -= piece.bytes;
      piece.payload.close();
      if (piece.acknowledged != null) {
        piece.acknowledged.complete(null);
      }
    }
    waitingSince = System.nanoTime();
    silence = 0;
    polls = 0;
    relayed &= ack.relayed(); // An answer comes the way that its frame went.
    if (transmissions - answered <= TIMED) {
      pace.answered(waitingSince - sentAt[(int) (answered % TIMED)], before - bytesUnderWay);
    }
    for (Piece piece : underWay) {
      long bit = piece.sequence - next;
      boolean arrived = bit < PacketFrames.WINDOW && (ack.value() >>> bit & 1) != 0;
      if (!arrived && piece.transmission < answered) {
        transmit(piece);
      }
    }
    fillWindow();
  }

  private synchronized void onTimer() {
    armed = !underWay.isEmpty();
    if (!armed) {
      return;
    }
    long waited = System.nanoTime() - waitingSince;
    if (waited >= pace.timeout(polls)) {
      silence += Math.min(waited, MAX_TIMER_NANOS);
      long unexplained = silence - 4 * pace.roundTrip();
      if (unexplained > patience.giveUp().toNanos()) {
        close();
        wire.failed();
        return;
      }
      relayed |= unexplained > patience.relay().toNanos();
      waitingSince += waited;
      waited = 0;
      polls++;
      wire.transmit(
          0, new Meta(Kind.POLL, relayed, stamp(), 0, PacketFrames.NO_HEAD), PacketPort.EMPTY, 0);
    }
    // An answer may shorten the timeout meanwhile.
    wire.after(Math.min(pace.timeout(polls) - waited, pace.timeout(1)), this::onTimer);
  }

  synchronized void close() {
    closed = true;
    underWay.forEach(OutboundLink::abandon);
    queued.forEach(OutboundLink::abandon);
    underWay.clear();
    queued.clear();
  }

  private static void abandon(Piece piece) {
    piece.payload.close();
    if (piece.acknowledged != null) {
      piece.acknowledged.cancel(false);
    }
  }
}
