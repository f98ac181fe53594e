package org.estafette.training.fault;

import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.memory.Lease;

/** What carries a node's frames, and can damage one on purpose. */
public interface FrameCarrier extends FrameSender {
  /**
   * Sends a frame with one bit flipped after its checksum was computed.
   *
   * @param bit index of the bit in metadata and payload, modulo their length
   */
  void sendDamaged(
      Endpoint to,
      FrameHeader frame,
      byte[] meta,
      Lease payload,
      long bytes,
      long bit,
      SendCallback done);
}
