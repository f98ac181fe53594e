package org.estafette.format.data.token;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes tokens to a file, as unsigned little-endian numbers of one width. */
final class TokenWriter implements AutoCloseable {
  private final FileChannel file;
  private final int width;
  private final ByteBuffer buffer =
      ByteBuffer.allocateDirect(1 << 20).order(ByteOrder.LITTLE_ENDIAN);
  private long count;

  /**
   * @param width bytes of a token: 1, 2, 4, or 8 for numbers other than tokens
   */
  TokenWriter(Path path, int width) throws IOException {
    this.file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    this.width = width;
  }

  long count() {
    return count;
  }

  void write(int[] tokens) throws IOException {
    for (int token : tokens) {
      write(token);
    }
  }

  void write(long number) throws IOException {
    if (buffer.remaining() < Long.BYTES) {
      flush();
    }
    switch (width) {
      case 1 -> buffer.put((byte) number);
      case 2 -> buffer.putShort((short) number);
      case 4 -> buffer.putInt((int) number);
      default -> buffer.putLong(number);
    }
    count++;
  }

  private void flush() throws IOException {
    buffer.flip();
    while (buffer.hasRemaining()) {
      file.write(buffer);
    }
    buffer.clear();
  }

  /** Flushes the file and syncs it to disk. */
  void finish() throws IOException {
    flush();
    file.force(true);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
