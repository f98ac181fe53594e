package org.estafette.channel;

import io.aeron.Image;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles the frames of one incoming stream. Every field of a fragment is validated before use,
 * and memory is leased only after the header has been verified. An invalid fragment costs only its
 * frame: it is counted once, the rest of the frame is skipped, and the next BEGIN starts a new one.
 */
final class FrameAssembler implements ControlledFragmentHandler {
  private enum State {
    IDLE,
    ASSEMBLING,
    /** Inside a frame that was refused. */
    SKIPPING
  }

  private final @Nullable Image image;

  private final String source;
  private final ChannelConfig config;
  private final ChannelListener listener;
  private final ChannelCounters counters;
  private final @Nullable StreamDecryption decryption;
  private final FrameDigest digest = new FrameDigest();
  private final RingReader ring;

  private State state = State.IDLE;
  private byte[] meta = new byte[256];
  private int metaBytes;
  private long payloadBytes;
  private long position;
  private long frame;
  private long waitingSince;
  private boolean waiting;
  private long now;
  private long beganAt;
  private @Nullable FrameHeader header;
  private @Nullable PayloadMemory payload;

  /**
   * @param image null in tests, which pass fragments directly
   * @param decryption null for a stream in the clear
   */
  FrameAssembler(
      @Nullable Image image,
      int session,
      String source,
      ChannelConfig config,
      ChannelListener listener,
      ChannelCounters counters,
      @Nullable StreamDecryption decryption) {
    this.image = image;

    this.source = source;
    this.config = config;
    this.listener = listener;
    this.counters = counters;
    this.decryption = decryption;
    this.ring =
        new RingReader(
            image == null || !source.startsWith("aeron:ipc")
                ? null
                : RingFile.path(config.directory(), image.subscription().streamId(), session));
    counters.sessionsOpened.increment();
  }

  boolean reads(Image other) {
    return image != null && image.correlationId() == other.correlationId();
  }

  /** Polls up to {@code limit} fragments; returns how many were consumed. */
  int poll(int limit, long nanoTime) {
    now = nanoTime;
    return image == null ? 0 : image.controlledPoll(this, limit);
  }

  /** Called when the stream has ended; drops an unfinished frame. */
  void close(String why) {
    if (state == State.ASSEMBLING) {
      refuse(header, DropReason.ABANDONED, progress() + ", " + why);
    }
    state = State.IDLE;
    ring.close();
  }

  @Override
  public Action onFragment(DirectBuffer buffer, int offset, int length, Header aeronHeader) {
    if (decryption != null) {
      return decrypt(decryption, buffer, offset, length);
    }
    Action action = consume(buffer, offset, length);
    if (action != Action.ABORT && ring.inUse()) {
      // Even if the fragment was refused, its part of the ring is free again.
      ring.consumed(aeronHeader.position());
    }
    return action;
  }

  private Action decrypt(StreamDecryption stream, DirectBuffer buffer, int offset, int length) {
    DropReason refusal = stream.decrypt(buffer, offset, length);
    if (refusal != null) {
      if (state != State.SKIPPING || StreamDecryption.begins(buffer, offset, length)) {
        refuse(header, refusal, "fragment of " + length + " bytes from " + source);
      }
      return Action.CONTINUE;
    }
    Action action = consume(stream.fragment(), 0, stream.fragment().capacity());
    if (action != Action.ABORT) {
      stream.used();
    }
    return action;
  }

  private Action consume(DirectBuffer buffer, int offset, int length) {
    DropReason refusal = checkFragment(buffer, offset, length);
    if (refusal != null) {
      refuse(header, refusal, describe(buffer, offset, length));
      return Action.CONTINUE;
    }
    boolean last = has(buffer, offset, FrameFormat.LAST);
    if (buffer.getByte(offset + FrameFormat.TYPE_AT) == FrameFormat.BEGIN) {
      return begin(buffer, offset, length, last);
    }
    if (state == State.ASSEMBLING) {
      continueFrame(buffer, offset, length, last);
    } else if (state == State.IDLE) {
      refuse(null, DropReason.NO_BEGINNING, describe(buffer, offset, length));
    }
    if (last && state == State.SKIPPING) {
      state = State.IDLE;
    }
    // COMMIT lets the sender reuse the space at once and not only after the whole batch.
    return Action.COMMIT;
  }

  private @Nullable DropReason checkFragment(DirectBuffer buffer, int at, int length) {
    if (length < FrameFormat.CONTINUE_BYTES) {
      return DropReason.MALFORMED;
    }
    if (buffer.getInt(at + FrameFormat.MAGIC_AT, FrameFormat.ORDER) != FrameFormat.MAGIC) {
      return DropReason.WRONG_MAGIC;
    }
    if (buffer.getByte(at + FrameFormat.VERSION_AT) != FrameFormat.VERSION) {
      return DropReason.WRONG_VERSION;
    }
    byte type = buffer.getByte(at + FrameFormat.TYPE_AT);
    int flags = buffer.getShort(at + FrameFormat.FLAGS_AT, FrameFormat.ORDER);
    boolean wellFormed =
        (type == FrameFormat.CONTINUE
                || type == FrameFormat.BEGIN && length >= FrameFormat.BEGIN_BYTES)
            && (flags & ~(FrameFormat.LAST | FrameFormat.IN_RING)) == 0;
    return wellFormed ? null : DropReason.MALFORMED;
  }

  private Action begin(DirectBuffer buffer, int at, int length, boolean last) {
    int headCrc = digest.begin(buffer, at);
    if (headCrc != buffer.getInt(at + FrameFormat.HEADER_CRC_AT, FrameFormat.ORDER)) {
      refuse(header, DropReason.CORRUPT_HEADER, describe(buffer, at, length));
      return Action.CONTINUE;
    }
    if (state == State.ASSEMBLING) {
      refuse(header, DropReason.ABANDONED, progress() + ", then the sender started another frame");
    }
    FrameHeader identity = FrameFormat.identity(buffer, at);
    long announced = buffer.getLong(at + FrameFormat.PAYLOAD_BYTES_AT, FrameFormat.ORDER);
    int announcedMeta = buffer.getInt(at + FrameFormat.META_BYTES_AT, FrameFormat.ORDER);
    DropReason refusal = checkHeader(identity, announced, announcedMeta);
    if (refusal != null) {
      refuse(identity, refusal, "payload=" + announced + ", meta=" + announcedMeta + " bytes");
      return Action.CONTINUE;
    }
    PayloadMemory memory = null;
    if (announced > 0) {
      Lease lease;
      try {
        lease = listener.lease(identity, announced);
      } catch (RuntimeException e) {
        refuse(identity, DropReason.LISTENER_FAILED, e.toString());
        return Action.CONTINUE;
      }
      if (lease == null) {
        return awaitLease(identity, announced);
      }
      memory = accept(identity, lease, announced);
      if (memory == null) {
        return Action.CONTINUE;
      }
    }
    waiting = false;
    header = identity;
    payload = memory;
    payloadBytes = announced;
    metaBytes = announcedMeta;
    if (meta.length < announcedMeta) {
      meta = new byte[announcedMeta];
    }
    position = 0;
    beganAt = now;
    frame = buffer.getLong(at + FrameFormat.FRAME_AT, FrameFormat.ORDER);

    state = State.ASSEMBLING;
    consume(buffer, at, FrameFormat.BEGIN_BYTES, length, last);
    return Action.CONTINUE;
  }

  private @Nullable DropReason checkHeader(
      FrameHeader identity, long announced, int announcedMeta) {
    if (identity.run() != config.run()) {
      return DropReason.WRONG_RUN;
    }
    if (announced < 0
        || announced > config.maxPayloadBytes()
        || announcedMeta < 0
        || announcedMeta > config.maxMetaBytes()) {
      return DropReason.TOO_LONG;
    }
    return null;
  }

  private Action awaitLease(FrameHeader identity, long announced) {
    if (!waiting) {
      waiting = true;
      waitingSince = now;
      counters.leaseWaits.increment();
    } else if (listener.waitsForTurn(identity)) {
      waitingSince = now;
    } else if (now - waitingSince > config.leaseTimeout().toNanos()) {
      waiting = false;
      refuse(
          identity,
          DropReason.POOL_EXHAUSTED,
          "no lease of " + announced + " bytes within " + config.leaseTimeout());
      return Action.CONTINUE;
    }
    // ABORT leaves the fragment in the stream, which fills up and back-pressures the sender.
    return Action.ABORT;
  }

  private @Nullable PayloadMemory accept(FrameHeader identity, Lease lease, long announced) {
    long capacity = PayloadMemory.capacity(lease.vector());
    if (capacity >= announced) {
      return PayloadMemory.of(lease, announced);
    }
    lease.close();
    refuse(
        identity,
        DropReason.LEASE_TOO_SMALL,
        "lease=" + capacity + " bytes (expected >= " + announced + ")");
    return null;
  }

  private void continueFrame(DirectBuffer buffer, int at, int length, boolean last) {
    if (buffer.getLong(at + FrameFormat.FRAME_AT, FrameFormat.ORDER) != frame
        || buffer.getLong(at + FrameFormat.BODY_OFFSET_AT, FrameFormat.ORDER) != position
        || buffer.getLong(at + FrameFormat.RUN_AT, FrameFormat.ORDER) != config.run()) {
      refuse(header, DropReason.MALFORMED, describe(buffer, at, length));
      return;
    }
    if (now - beganAt > TimeUnit.SECONDS.toNanos(1) && header != null) {
      listener.arriving(header);
    }
    consume(buffer, at, FrameFormat.CONTINUE_BYTES, length, last);
  }

  private void consume(DirectBuffer buffer, int at, int headBytes, int length, boolean last) {
    int body = length - headBytes - (last ? FrameFormat.TRAILER_BYTES : 0);
    boolean inRing = has(buffer, at, FrameFormat.IN_RING);
    int inline = inRing ? body - FrameFormat.POINTER_BYTES : body;
    int pointer = at + headBytes + inline;
    int chunk = inRing && inline >= 0 ? RingReader.length(buffer, pointer) : 0;
    long end = position + inline + chunk;
    long total = metaBytes + payloadBytes;
    if (inline < 0 || chunk < 0 || end > total || last && end != total) {
      refuse(header, DropReason.MALFORMED, describe(buffer, at, length));
      return;
    }
    int from = at + headBytes;
    int metaPart = (int) Math.min(Math.max(metaBytes - position, 0), inline);
    if (metaPart > 0) {
      buffer.getBytes(from, meta, (int) position, metaPart);
      digest.update(meta, (int) position, metaPart);
    }
    int payloadPart = inRing ? chunk : inline - metaPart;
    long address =
        inRing
            ? metaPart == inline ? ring.address(buffer, pointer) : 0
            : buffer.addressOffset() + from + metaPart;
    if (address == 0) {
      refuse(header, DropReason.MALFORMED, describe(buffer, at, length) + ", invalid ring pointer");
      return;
    }
    if (payloadPart > 0 && payload != null && header != null) {
      payload.copyFrom(
          position + metaPart - metaBytes,
          inRing ? null : buffer.byteArray(),
          address,
          payloadPart,
          digest);
      listener.progressed(header, payloadPart);
      counters.moved(payloadPart, payloadBytes);
    }
    position = end;
    if (last) {
      complete(buffer, at + length - FrameFormat.TRAILER_BYTES);
    }
  }

  private void complete(DirectBuffer buffer, int trailer) {
    if (buffer.getInt(trailer, FrameFormat.ORDER) != digest.value()) {
      refuse(header, DropReason.WRONG_CHECKSUM, progress());
      state = State.IDLE;
      return;
    }
    FrameHeader complete = Objects.requireNonNull(header);
    Lease lease = payload == null ? null : payload.lease();
    header = null;
    payload = null;
    state = State.IDLE;

    try {
      listener.measured(complete, payloadBytes, now - beganAt);
      listener.received(
          complete,
          ByteBuffer.wrap(meta, 0, metaBytes).slice().asReadOnlyBuffer(),
          lease,
          payloadBytes);
      counters.framesReceived.increment();
      counters.bytesReceived.add(metaBytes + payloadBytes);
    } catch (RuntimeException e) {
      refuse(complete, DropReason.LISTENER_FAILED, e.toString());
      state = State.IDLE;
    }
  }

  /** Counts and reports the refusal, returns the memory and skips the rest of the frame. */
  private void refuse(@Nullable FrameHeader identity, DropReason reason, String detail) {
    PayloadMemory held = payload;
    payload = null;
    header = null;
    waiting = false;
    state = State.SKIPPING;
    if (held != null) {
      held.lease().close();
    }
    counters.refused(reason);
    try {
      listener.refused(identity, reason, detail);
    } catch (RuntimeException e) {
      ChannelLog.LOG.warn("listener failed on the refusal of {}", identity, e);
    }
  }

  private static boolean has(DirectBuffer buffer, int at, short flag) {
    return (buffer.getShort(at + FrameFormat.FLAGS_AT, FrameFormat.ORDER) & flag) != 0;
  }

  private String progress() {
    return position + " of " + (metaBytes + payloadBytes) + " bytes received";
  }

  private String describe(DirectBuffer buffer, int at, int length) {
    if (length < FrameFormat.CONTINUE_BYTES) {
      return "fragment of " + length + " bytes (expected >= " + FrameFormat.CONTINUE_BYTES + ")";
    }
    return Texts.format(
        "fragment of %d bytes: magic=%08x (expected %08x), version=%d (expected %d), type=%d,"
            + " flags=%d, run=%d, frame=%d (expected %d), body offset=%d (expected %d)",
        length,
        buffer.getInt(at + FrameFormat.MAGIC_AT, FrameFormat.ORDER),
        FrameFormat.MAGIC,
        buffer.getByte(at + FrameFormat.VERSION_AT),
        FrameFormat.VERSION,
        buffer.getByte(at + FrameFormat.TYPE_AT),
        buffer.getShort(at + FrameFormat.FLAGS_AT, FrameFormat.ORDER),
        buffer.getLong(at + FrameFormat.RUN_AT, FrameFormat.ORDER),
        buffer.getLong(at + FrameFormat.FRAME_AT, FrameFormat.ORDER),
        frame,
        buffer.getLong(at + FrameFormat.BODY_OFFSET_AT, FrameFormat.ORDER),
        position);
  }
}
