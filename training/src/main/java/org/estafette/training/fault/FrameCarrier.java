package org.estafette.training.fault;

/** What carries a node's frames, and can damage one on purpose. */
public interface FrameCarrier extends FrameSender {
  /**
   * A sender that flips one bit of a frame after its checksum was computed.
   *
   * @param bit index of the bit in metadata and payload, modulo their length
   */
  FrameSender damaging(long bit);
}
