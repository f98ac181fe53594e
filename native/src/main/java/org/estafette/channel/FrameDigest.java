package org.estafette.channel;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * Computes the checksums of a stream's frames, incrementally, while the bytes are in the cache
 * because they are being copied.
 */
final class FrameDigest {
  private final CRC32C crc = new CRC32C();
  private final byte[] header = new byte[FrameFormat.HEADER_BYTES];

  /** Starts a frame whose header is at {@code at}; returns the header's checksum. */
  int begin(DirectBuffer buffer, int at) {
    buffer.getBytes(at, header);
    crc.reset();
    crc.update(header);
    return value();
  }

  void update(byte[] bytes, int offset, int length) {
    crc.update(bytes, offset, length);
  }

  /** Adds the remaining bytes and moves the buffer's position to its limit. */
  void update(ByteBuffer bytes) {
    crc.update(bytes);
  }

  int value() {
    return (int) crc.getValue();
  }
}
