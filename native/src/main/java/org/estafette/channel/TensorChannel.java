package org.estafette.channel;

import java.nio.ByteOrder;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges vectors with other channels without copying them to the heap: through shared memory on
 * one machine, otherwise over UDP.
 *
 * <p>Delivery is in order per peer and at most once. Received frames are complete and unchanged;
 * lost frames are counted, with a reason, on the side that detected the loss. A receiver without
 * free memory back-pressures its senders.
 *
 * <p>Thread-safe.
 */
public final class TensorChannel implements AutoCloseable {
  /** Size of the tensor of a {@link #trial}. */
  public static final int TRIAL_BYTES = 1 << 20;

  private final ChannelConfig config;
  private final Trials trials;
  private final ChannelAgent agent;
  private final Endpoint endpoint;

  private TensorChannel(ChannelConfig config, Trials trials, ChannelAgent agent) {
    this.config = config;
    this.trials = trials;
    this.agent = agent;
    this.endpoint = agent.start();
  }

  /**
   * Opens a channel, and its media driver if {@code config} says so.
   *
   * @throws ChannelException if the directory is in use, shared memory is too small, the port is
   *     taken, or the expected driver is not running
   */
  public static TensorChannel open(ChannelConfig config, ChannelListener listener) {
    return open(config, listener, ChannelHooks.NONE);
  }

  static TensorChannel open(ChannelConfig config, ChannelListener listener, ChannelHooks hooks) {
    if (ByteOrder.nativeOrder() != ByteOrder.LITTLE_ENDIAN) {
      throw new ChannelException(
          "byte order=" + ByteOrder.nativeOrder() + " (expected LITTLE_ENDIAN, as on the wire)",
          null);
    }
    Trials trials = new Trials(listener, config.run());
    TensorChannel channel =
        new TensorChannel(config, trials, new ChannelAgent(config, trials, hooks));
    trials.opened(channel);
    return channel;
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  /**
   * Queues a frame with a whole vector as payload.
   *
   * @see #send(Endpoint, FrameHeader, byte[], Lease, long, SendCallback)
   */
  public void send(
      Endpoint to, FrameHeader header, byte[] meta, @Nullable Lease payload, SendCallback done) {
    long bytes = payload == null ? 0 : PayloadMemory.capacity(payload.vector());
    send(to, header, meta, payload, bytes, done);
  }

  /**
   * Queues a frame. Unless this method throws, the channel takes ownership of {@code payload} and
   * closes it when the frame was sent or has failed; the vector must not be changed until then.
   *
   * @param header identity of the frame; its run must be the channel's
   * @param meta metadata for the receiver; not copied, so it must not be changed until {@code done}
   *     is called
   * @param payload null for none
   * @param payloadBytes number of bytes to send from the start of the vector
   * @param done called once with the outcome, even if the frame was not queued
   * @throws IllegalArgumentException if the frame can never be delivered: wrong run, metadata or
   *     payload too long, not float32, or an endpoint that this channel cannot reach
   */
  public void send(
      Endpoint to,
      FrameHeader header,
      byte[] meta,
      @Nullable Lease payload,
      long payloadBytes,
      SendCallback done) {
    agent.send(frame(to, header, meta, payload, payloadBytes, -1, done));
  }

  /**
   * Queues a frame that does not count towards {@link ChannelConfig#queueFrames}, so that it never
   * keeps others out. The caller must bound the number of such frames.
   *
   * @see #send(Endpoint, FrameHeader, byte[], Lease, long, SendCallback)
   */
  public void sendBeyondLimit(
      Endpoint to,
      FrameHeader header,
      byte[] meta,
      @Nullable Lease payload,
      long payloadBytes,
      SendCallback done) {
    agent.enqueue(frame(to, header, meta, payload, payloadBytes, -1, done));
  }

  /**
   * Fault injection: queues a frame with one bit flipped after its checksum was computed. The
   * receiver must refuse it.
   *
   * @param bit index of the bit in metadata and payload, modulo their length
   * @see #send(Endpoint, FrameHeader, byte[], Lease, long, SendCallback)
   */
  public void sendDamaged(
      Endpoint to,
      FrameHeader header,
      byte[] meta,
      @Nullable Lease payload,
      long payloadBytes,
      long bit,
      SendCallback done) {
    long bits = 8 * (meta.length + payloadBytes);
    Require.argument(
        bits > 0, "frame without metadata and payload (expected at least one byte to damage)");
    // It stands for a frame that is lost on the way, and so takes no other's place.
    agent.enqueue(frame(to, header, meta, payload, payloadBytes, Math.floorMod(bit, bits), done));
  }

  private OutgoingFrame frame(
      Endpoint to,
      FrameHeader header,
      byte[] meta,
      @Nullable Lease payload,
      long payloadBytes,
      long flippedBit,
      SendCallback done) {
    Objects.requireNonNull(done, "done");
    if (header.run() != config.run()) {
      throw new IllegalArgumentException(
          "run=" + header.run() + " (expected " + config.run() + ")");
    }
    if (meta.length > config.maxMetaBytes()) {
      throw new IllegalArgumentException(
          "meta=" + meta.length + " bytes (expected <= " + config.maxMetaBytes() + ")");
    }
    if (to.udp() == null && !endpoint.sharesMemoryWith(to)) {
      throw new IllegalArgumentException(
          to
              + " accepts shared memory only and does not use the media driver in "
              + config.directory()
              + " (expected a UDP address for a peer on another machine or driver)");
    }
    checkPayload(payload, payloadBytes);
    PayloadMemory memory =
        payload != null && payloadBytes > 0 ? PayloadMemory.of(payload, payloadBytes) : null;
    if (payload != null && memory == null) {
      payload.close();
    }
    return new OutgoingFrame(to, header, meta, memory, flippedBit, done);
  }

  private void checkPayload(@Nullable Lease payload, long bytes) {
    long capacity = payload == null ? 0 : PayloadMemory.capacity(payload.vector());
    if (capacity < 0) {
      throw new IllegalArgumentException(
          "payload is " + payload + " (expected a lease on a float32 vector)");
    }
    if (bytes < 0 || bytes > capacity || bytes > config.maxPayloadBytes()) {
      throw new IllegalArgumentException(
          Texts.format(
              "payloadBytes=%s (expected 0 to %s: the vector, and the channel's limit)",
              bytes, Math.min(capacity, config.maxPayloadBytes())));
    }
  }

  /**
   * Sends a tensor of {@link #TRIAL_BYTES} to a channel, which sends it back. Only one trial may be
   * under way.
   *
   * @param self the address at which the other channel reaches this one
   * @return completed when the tensor is back intact; fails if it could not be sent
   */
  public CompletableFuture<Void> trial(Endpoint to, Endpoint self) {
    return trials.begin(this, to, self);
  }

  /** Number of frames queued for {@code to}, including the one being sent. */
  public int queued(Endpoint to) {
    return agent.queued(to);
  }

  /** Opens the stream to a peer now, so that the first frame need not wait for it. */
  public void connect(Endpoint peer) {
    agent.connect(peer);
  }

  /** Drops a peer that is known to be gone: fails its frames and closes its stream. */
  public void forget(Endpoint peer) {
    agent.forget(peer);
  }

  /**
   * Fault injection: stops this channel's media driver as a crash would. All channels that use the
   * driver are lost.
   *
   * @return false if another JVM runs the driver; then nothing happens
   */
  public boolean killDriver() {
    return agent.killDriver();
  }

  /**
   * Fault injection: while {@code full} returns true, opening a stream to a peer fails as if shared
   * memory were full.
   */
  public void sharedMemoryFull(BooleanSupplier full) {
    agent.streamsBlocked = full;
  }

  /** Counts a frame that its sender has passed to a receiver in this JVM without the channel. */
  public void countHandedOver(long bodyBytes) {
    ChannelCounters counters = agent.counters;
    counters.framesSent.increment();
    counters.bytesSent.add(bodyBytes);
    counters.framesReceived.increment();
    counters.bytesReceived.add(bodyBytes);
  }

  /** Statistics since the channel was opened. */
  public ChannelStats stats() {
    return agent.counters.snapshot();
  }

  /**
   * Closes the channel: pending frames fail with {@link SendOutcome#CHANNEL_CLOSED}, all leases are
   * closed, and the directory is deleted if this channel runs the driver. Has no effect a second
   * time.
   */
  @Override
  public void close() {
    agent.close();
  }
}
