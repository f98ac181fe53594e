package org.estafette.training.record.tensorboard;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * TensorFlow's record format: length (8 bytes), its checksum (4), the data, their checksum (4), all
 * little-endian. The format masks its CRC32C checksums, so that data may contain such checksums
 * themselves.
 */
final class TfRecord {
  private static final int MASK = 0xa282ead8;

  private TfRecord() {}

  /** A record with the data, from the buffer's position to its limit. */
  static ByteBuffer frame(byte[] data) {
    ByteBuffer frame = ByteBuffer.allocate(16 + data.length).order(ByteOrder.LITTLE_ENDIAN);
    frame.putLong(data.length);
    frame.putInt(masked(frame.array(), 8));
    frame.put(data);
    frame.putInt(masked(data, data.length));
    return frame.flip();
  }

  /** Masked CRC32C of the first bytes. */
  static int masked(byte[] data, int length) {
    CRC32C crc = new CRC32C();
    crc.update(data, 0, length);
    return Integer.rotateRight((int) crc.getValue(), 15) + MASK;
  }
}
