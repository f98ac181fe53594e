package org.estafette.algorithm;

import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * A message between hosts, which each hold a part of a model. Its holder must pass it on or close
 * it.
 *
 * @param head the control data, of at most {@link #MAX_HEAD} bytes
 * @param payload a float32 vector that begins with the message's tensor data; null if it has none
 * @param bytes the bytes of the payload that are sent
 */
public record Packet(byte[] head, @Nullable Lease payload, long bytes) implements AutoCloseable {
  public static final int MAX_HEAD = 2048;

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
