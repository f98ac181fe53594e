package org.estafette.actor.https;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A WebSocket for binary messages, the same at both ends. Its methods block, so use virtual
 * threads: one may send while another receives. A receiver that does not ask holds the sender back.
 */
public interface MessageSocket extends AutoCloseable {
  /** The longest message; a longer one closes the socket. */
  int MAX_BYTES = 256 << 10;

  /** Sends the remaining bytes. The buffer may be used again as soon as this returns. */
  void send(ByteBuffer message) throws IOException;

  /**
   * Waits for a message, which is valid until the next call.
   *
   * @throws IOException if the socket has ended; the message says why, if that is known
   */
  ByteBuffer receive() throws IOException;

  /**
   * Closes the socket without blocking, and makes blocked calls fail. What was sent before still
   * arrives if the link works; a dead link frees its connection within seconds.
   */
  @Override
  void close();
}
