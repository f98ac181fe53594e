package org.estafette.training.transport;

import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.memory.Lease;

/**
 * A frame on its way into a {@link Tunnel}. Whoever holds it must pass it on or {@link #finish} it.
 *
 * @param bytes to send from the start of the payload, a float32 vector
 * @param flippedBit of metadata and payload, to be flipped after the checksum; -1 for none
 */
@SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
public record Frame(
    FrameHeader header,
    byte[] meta,
    Lease payload,
    long bytes,
    long flippedBit,
    SendCallback done) {
  /** Releases the payload, and tells the sender. */
  public void finish(SendOutcome outcome, String detail) {
    payload.close();
    done.done(outcome, detail);
  }
}
