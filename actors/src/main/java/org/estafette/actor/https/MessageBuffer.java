package org.estafette.actor.https;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.estafette.notice.Texts;

/** Collects the parts of a message, and refuses it as soon as it is too long. */
final class MessageBuffer {
  private ByteBuffer bytes = ByteBuffer.allocate(0);

  void add(ByteBuffer part) throws IOException {
    long length = (long) bytes.position() + part.remaining();
    if (length > MessageSocket.MAX_BYTES) {
      throw tooLong();
    }
    if (length > bytes.capacity()) {
      long grown = Math.clamp(2L * bytes.capacity(), length, MessageSocket.MAX_BYTES);
      bytes = ByteBuffer.allocate((int) grown).put(bytes.flip());
    }
    bytes.put(part);
  }

  /** The message, which the next {@link #add} overwrites. */
  ByteBuffer take() {
    ByteBuffer message = bytes.slice(0, bytes.position());
    bytes.clear();
    return message;
  }

  static IOException tooLong() {
    return new IOException(
        Texts.format(
            "the other end sent too long a message (expected at most %d bytes)",
            MessageSocket.MAX_BYTES));
  }

  static IOException text() {
    return new IOException("the other end sent text (expected binary messages)");
  }

  static void checkLength(ByteBuffer message) {
    if (message.remaining() > MessageSocket.MAX_BYTES) {
      throw new IllegalArgumentException(
          Texts.format(
              "a message of %d bytes (expected at most %d)",
              message.remaining(), MessageSocket.MAX_BYTES));
    }
  }
}
