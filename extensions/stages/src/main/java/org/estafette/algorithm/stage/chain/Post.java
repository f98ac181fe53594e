package org.estafette.algorithm.stage.chain;

import java.util.function.Consumer;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;

/** Sends the messages of one round of a chain. */
record Post(PacketSender sender, long chain, long round) {
  void send(int host, ChainMessage message) {
    sender.send(host, Packet.of(new ChainEnvelope(chain, round, message).encode()));
  }

  /**
   * Sends a message with a payload of that many bytes.
   *
   * @param fill writes it into a vector that is just long enough
   */
  void send(int host, ChainMessage message, long bytes, Consumer<Float32Vector> fill) {
    byte[] head = new ChainEnvelope(chain, round, message).encode();
    Lease lease = sender.lease(Math.ceilDiv(bytes, Float.BYTES));
    try {
      fill.accept(start(lease, bytes));
    } catch (RuntimeException | Error e) {
      lease.close();
      throw e;
    }
    sender.send(host, new Packet(head, lease, bytes));
  }

  /**
   * The payload of a packet, valid until that is closed.
   *
   * @throws IllegalArgumentException unless it has that many bytes
   */
  static Float32Vector payload(Packet packet, long bytes) {
    Lease lease = packet.payload();
    long held = lease == null ? 0 : Math.min(packet.bytes(), lease.vector().length() * Float.BYTES);
    if (lease == null || packet.bytes() != bytes || held != bytes) {
      throw new IllegalArgumentException(
          "a payload of " + held + " bytes (expected " + bytes + ")");
    }
    return start(lease, bytes);
  }

  private static Float32Vector start(Lease lease, long bytes) {
    return new Span(0, Math.ceilDiv(bytes, Float.BYTES)).of((Float32Vector) lease.vector());
  }
}
