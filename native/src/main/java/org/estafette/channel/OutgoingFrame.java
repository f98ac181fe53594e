package org.estafette.channel;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A frame being sent, and its progress. */
final class OutgoingFrame {
  final Endpoint to;
  final FrameHeader header;
  final byte[] meta;
  final @Nullable PayloadMemory payload;
  private final SendCallback callback;
  private boolean finished;

  /** Fault injection: bit of the body to flip after the checksum was computed; -1 for none. */
  final long flippedBit;

  /** Bytes of the body written so far. */
  long position;

  boolean started;

  boolean ended;

  /** The peer's count of unfinished frames, which includes this one. */
  @Nullable AtomicInteger queued;

  OutgoingFrame(
      Endpoint to,
      FrameHeader header,
      byte[] meta,
      @Nullable PayloadMemory payload,
      long flippedBit,
      SendCallback callback) {
    this.to = to;
    this.header = header;
    this.meta = meta;
    this.payload = payload;
    this.flippedBit = flippedBit;
    this.callback = callback;
  }

  long payloadBytes() {
    return payload == null ? 0 : payload.bytes();
  }

  long bodyBytes() {
    return meta.length + payloadBytes();
  }

  /** Another fragment has been written, with that many bytes of the body. */
  void advance(int bytes) {
    position += bytes;
    callback.progressed(bytes);
  }

  /** Closes the lease and notifies the sender; has no effect a second time. */
  void finish(SendOutcome outcome, String detail) {
    if (finished) {
      return;
    }
    finished = true;
    if (payload != null) {
      payload.lease().close();
    }
    if (queued != null) {
      queued.decrementAndGet();
    }
    try {
      callback.done(outcome, detail);
    } catch (RuntimeException e) {
      ChannelLog.LOG.warn("callback of {} to {} failed on {}", header, to, outcome, e);
    }
  }
}
