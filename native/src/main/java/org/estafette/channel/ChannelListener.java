package org.estafette.channel;

import java.nio.ByteBuffer;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Callbacks of a channel to its owner. They run on the channel's thread and must not block: hand
 * longer work to another thread.
 */
public interface ChannelListener {
  /**
   * Provides memory for a payload whose header and length have been validated. Returning null
   * applies back-pressure to the sender: the channel asks again until it gets a lease or {@link
   * ChannelConfig#leaseTimeout} expires.
   *
   * @param payloadBytes length of the payload, at least 1; the vector must be float32 and at least
   *     this long
   */
  @Nullable Lease lease(FrameHeader header, long payloadBytes);

  /**
   * Whether a frame that got no lease only waits for its turn behind others. It is not refused
   * then, however long that takes.
   */
  default boolean waitsForTurn(FrameHeader header) {
    return false;
  }

  /** Called for each fragment, with the bytes of the payload that it brought. */
  default void progressed(FrameHeader header, int bytes) {}

  /** Called for each fragment of a frame that began more than a second ago. */
  default void arriving(FrameHeader header) {}

  /**
   * A frame has arrived completely; {@link #received} follows.
   *
   * @param bytes payload size
   * @param nanos time from the first fragment to the last, which gives the link's throughput if
   *     there are many; 0 if they arrived together
   */
  default void measured(FrameHeader header, long bytes, long nanos) {}

  /**
   * Called with each complete, verified frame. The listener owns the lease from here on, even if it
   * throws.
   *
   * @param meta valid during this call only
   * @param payload null if the frame has no payload
   * @param payloadBytes length of the payload at the start of the vector; the rest of the vector is
   *     unchanged
   */
  void received(FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long payloadBytes);

  /**
   * Called when a frame was refused; the stream stays open.
   *
   * @param header null if it could not be read or verified
   */
  default void refused(@Nullable FrameHeader header, DropReason reason, String detail) {}

  /**
   * Called when the stream to a peer ended or never connected. The next send to that peer opens a
   * new stream.
   */
  default void peerLost(Endpoint peer, String why) {}

  /**
   * Called when the channel is lost: its media driver died, its directory was deleted, or it
   * failed. All pending frames have been failed. Close the channel and open a new one.
   */
  void channelLost(String why, @Nullable Throwable cause);
}
