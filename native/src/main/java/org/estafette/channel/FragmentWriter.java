package org.estafette.channel;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.logbuffer.BufferClaim;
import org.agrona.MutableDirectBuffer;
import org.agrona.UnsafeApi;
import org.jspecify.annotations.Nullable;

/**
 * Splits frames into fragments and writes them to a stream; payloads go through the {@link RingFile
 * ring} if there is one. Used only by the channel's thread.
 */
final class FragmentWriter implements AutoCloseable {
  /** Minimum body size of a fragment when a small frame is split. */
  static final int MIN_FRAGMENT = 8 << 10;

  private static final int SMALL_FRAME_FRAGMENTS = 4;

  /** Minimum payload size for the ring: below it, a pointer saves nothing. */
  static final int MIN_RING_PAYLOAD = 32 << 10;

  /** Payloads are split at multiples of a cache line, so that aligned payloads stay aligned. */
  private static final int ALIGNMENT = RingFile.ALIGNMENT;

  private final ExclusivePublication stream;
  private final FrameDigest digest = new FrameDigest();
  private final @Nullable StreamEncryption encryption;
  private final ChannelHooks hooks;
  private final @Nullable RingWriter ring;
  private final BufferClaim claim = new BufferClaim();
  private long frameNumber;

  /**
   * @param encryption null for a stream in the clear; there is none with a ring
   * @param ring closed together with this writer
   */
  FragmentWriter(
      ExclusivePublication stream,
      @Nullable StreamEncryption encryption,
      @Nullable RingWriter ring,
      ChannelHooks hooks) {
    this.stream = stream;
    this.encryption = encryption;
    this.ring = ring;
    this.hooks = hooks;
  }

  /**
   * Writes the frame's next fragment.
   *
   * @return the result of {@code tryClaim}; if negative, nothing was written
   */
  long next(OutgoingFrame frame) {
    int headBytes = frame.started ? FrameFormat.CONTINUE_BYTES : FrameFormat.BEGIN_BYTES;
    int room = stream.maxPayloadLength() - headBytes - FrameFormat.TRAILER_BYTES;
    long metaLeft = Math.max(frame.meta.length - frame.position, 0);
    RingWriter viaRing = ring;
    if (viaRing != null
        && frame.payloadBytes() >= MIN_RING_PAYLOAD
        && metaLeft <= room - FrameFormat.POINTER_BYTES) {
      return viaRing(frame, viaRing, headBytes, (int) metaLeft);
    }
    return inline(frame, headBytes, metaLeft);
  }

  private long inline(OutgoingFrame frame, int headBytes, long metaLeft) {
    int prefix = encryption == null ? 0 : FragmentCipher.prefixBytes(!frame.started);
    int added = encryption == null ? 0 : prefix + FragmentCipher.TAG_BYTES;
    // Encryption copies the bytes anyway, so a full packet is worth more than alignment.
    long unit = encryption == null ? ALIGNMENT : 1;
    int room =
        Math.min(stream.maxPayloadLength() - added, maxFragment(frame.bodyBytes())) - headBytes;
    long left = frame.bodyBytes() - frame.position;
    boolean last = left + FrameFormat.TRAILER_BYTES <= room;
    int metaPart = (int) Math.min(metaLeft, room);
    int payloadPart =
        last
            ? (int) (left - metaPart)
            : (int) Math.min(left - metaPart, (room - metaPart) / unit * unit);
    int length = headBytes + metaPart + payloadPart + (last ? FrameFormat.TRAILER_BYTES : 0);
    long result = stream.tryClaim(length + added, claim);
    if (result < 0) {
      return result;
    }
    boolean written = false;
    try {
      MutableDirectBuffer buffer = claim.buffer();
      int at = claim.offset() + prefix;
      int to = putHeader(frame, buffer, at, headBytes, metaPart, last, 0);
      if (payloadPart > 0) {
        payload(frame, metaPart, buffer.addressOffset() + to, payloadPart);
      }
      flipBit(frame, 0, buffer.addressOffset() + at + headBytes, metaPart + payloadPart);
      written(frame, buffer, at, length, metaPart + payloadPart, last);
      written = true;
    } finally {
      end(written);
    }
    return result;
  }

  private long viaRing(OutgoingFrame frame, RingWriter to, int headBytes, int metaPart) {
    long left = frame.bodyBytes() - frame.position - metaPart;
    long wanted = Math.min(left, maxFragment(frame.payloadBytes()) / ALIGNMENT * (long) ALIGNMENT);
    int chunk = to.room((int) wanted);
    if (chunk == 0) {
      return Publication.BACK_PRESSURED;
    }
    boolean last = chunk == left;
    int length =
        headBytes + metaPart + FrameFormat.POINTER_BYTES + (last ? FrameFormat.TRAILER_BYTES : 0);
    long result = stream.tryClaim(length, claim);
    if (result < 0) {
      return result;
    }
    boolean written = false;
    try {
      MutableDirectBuffer buffer = claim.buffer();
      int at = claim.offset();
      int pointer = putHeader(frame, buffer, at, headBytes, metaPart, last, FrameFormat.IN_RING);
      payload(frame, metaPart, to.address(), chunk);
      flipBit(frame, 0, buffer.addressOffset() + at + headBytes, metaPart);
      flipBit(frame, metaPart, to.address(), chunk);
      hooks.outgoingInRing(to.address(), chunk);
      FrameFormat.putPointer(buffer, pointer, to.position(), chunk);
      to.put(chunk, result);
      written(frame, buffer, at, length, metaPart + chunk, last);
      written = true;
    } finally {
      end(written);
    }
    return result;
  }

  /**
   * Maximum fragment size for a frame: a small frame is split too, so that the receiver can copy
   * the first fragments while the sender writes the next.
   */
  private static int maxFragment(long bytes) {
    return (int) Math.max(MIN_FRAGMENT, Math.min(bytes / SMALL_FRAME_FRAGMENTS, Integer.MAX_VALUE));
  }

  /**
   * Writes the header and this fragment's part of the metadata; returns the offset of what follows.
   */
  private int putHeader(
      OutgoingFrame frame,
      MutableDirectBuffer buffer,
      int at,
      int headBytes,
      int metaPart,
      boolean last,
      int flag) {
    byte type = frame.started ? FrameFormat.CONTINUE : FrameFormat.BEGIN;
    int flags = flag | (last ? FrameFormat.LAST : 0);
    FrameFormat.putFragment(
        buffer, at, type, flags, frame.header.run(), frameNumber, frame.position);
    if (!frame.started) {
      FrameFormat.putIdentity(buffer, at, frame.header, frame.payloadBytes(), frame.meta.length);
      buffer.putInt(at + FrameFormat.HEADER_CRC_AT, digest.begin(buffer, at), FrameFormat.ORDER);
    }
    int to = at + headBytes;
    if (metaPart > 0) {
      buffer.putBytes(to, frame.meta, (int) frame.position, metaPart);
      digest.update(frame.meta, (int) frame.position, metaPart);
    }
    return to + metaPart;
  }

  private void payload(OutgoingFrame frame, int metaPart, long address, int bytes) {
    if (frame.payload != null) {
      long from = frame.position + metaPart - frame.meta.length;
      frame.payload.copyTo(from, address, bytes, digest);
    }
  }

  /** Fault injection: flips the chosen bit if it is in this part of the body. */
  private static void flipBit(OutgoingFrame frame, int from, long address, int length) {
    long at = frame.flippedBit / 8 - frame.position - from;
    if (frame.flippedBit >= 0 && at >= 0 && at < length) {
      int bit = 1 << (int) (frame.flippedBit % 8);
      UnsafeApi.putByte(address + at, (byte) (UnsafeApi.getByte(address + at) ^ bit));
    }
  }

  private void written(
      OutgoingFrame frame, MutableDirectBuffer buffer, int at, int length, int body, boolean last) {
    if (last) {
      buffer.putInt(at + length - FrameFormat.TRAILER_BYTES, digest.value(), FrameFormat.ORDER);
      frameNumber++;
    }
    if (encryption != null) {
      encryption.encrypt(buffer, claim.offset(), claim.length(), !frame.started);
    }
    hooks.outgoing(buffer, claim.offset(), claim.length());
    frame.started = true;
    frame.ended = last;
    frame.advance(body);
  }

  private void end(boolean written) {
    if (written) {
      claim.commit();
    } else {
      claim.abort();
    }
  }

  @Override
  public void close() {
    if (ring != null) {
      ring.close();
    }
  }
}
