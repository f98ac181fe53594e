package org.estafette.training.fault;

import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.memory.Lease;

/** Sends a node's frames: the tensor channel itself, or a wrapper around it. */
@FunctionalInterface
public interface FrameSender extends AutoCloseable {
  /**
   * Sends a frame and takes over its lease, unless this method throws.
   *
   * @throws IllegalArgumentException if the frame could never be delivered
   */
  void send(
      Endpoint to, FrameHeader frame, byte[] meta, Lease payload, long bytes, SendCallback done);

  /** Releases delayed frames. */
  @Override
  default void close() {}
}
