package org.estafette.algorithm;

import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * A message between hosts as it travels. Whoever holds it must pass it on or close it.
 *
 * @param head what the message says, in at most {@link #MAX_HEAD} bytes
 * @param payload a float32 vector that begins with the message's bulk; null if it has none
 * @param bytes of the payload that travel
 */
@SuppressWarnings("ArrayRecordComponent") // Packets are never compared.
public record Packet(byte[] head, @Nullable Lease payload, long bytes) implements AutoCloseable {
  /** The longest head. */
  public static final int MAX_HEAD = 2048;

  /** A message without bulk. */
  public static Packet of(byte[] head) {
    return new Packet(head, null, 0);
  }

  @Override
  public void close() {
    if (payload != null) {
      payload.close();
    }
  }
}
