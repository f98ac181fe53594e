package org.estafette.channel;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Computes checksum and authentication code of a stream's frames, incrementally, while the bytes
 * are in the cache because they are being copied.
 */
final class FrameDigest {
  private static final byte[] NO_MAC = new byte[FrameKey.MAC_BYTES];

  private final CRC32C crc = new CRC32C();
  private final byte[] header = new byte[FrameFormat.HEADER_BYTES];
  private final byte[] received = new byte[FrameKey.MAC_BYTES];
  private final @Nullable FrameMac mac;
  private long frame;

  /**
   * @param mac null if frames are not authenticated
   */
  FrameDigest(@Nullable FrameMac mac) {
    this.mac = mac;
  }

  boolean keyed() {
    return mac != null;
  }

  /** Starts a frame whose header is at {@code at}; returns the header's checksum. */
  int begin(DirectBuffer buffer, int at) {
    buffer.getBytes(at, header);
    frame = buffer.getLong(at + FrameFormat.FRAME_AT, FrameFormat.ORDER);
    crc.reset();
    crc.update(header);
    return (int) crc.getValue();
  }

  /** Writes the header's authentication code (zeros without a key) and starts that of the frame. */
  void putHeaderMac(MutableDirectBuffer buffer, int at) {
    if (mac == null) {
      buffer.putBytes(at, NO_MAC);
    } else {
      mac.begin(FrameMac.HEADER, frame, header);
      mac.put(buffer, at);
      mac.begin(FrameMac.FRAME, frame, header);
    }
  }

  /** Verifies the header's authentication code and starts that of the frame. */
  boolean checkHeaderMac(DirectBuffer buffer, int at) {
    if (mac == null) {
      return isZero(buffer, at);
    }
    mac.begin(FrameMac.HEADER, frame, header);
    boolean valid = mac.matches(buffer, at);
    mac.begin(FrameMac.FRAME, frame, header);
    return valid;
  }

  void update(byte[] bytes, int offset, int length) {
    crc.update(bytes, offset, length);
    if (mac != null) {
      mac.update(bytes, offset, length);
    }
  }

  /** Adds the remaining bytes and moves the buffer's position to its limit. */
  void update(ByteBuffer bytes) {
    if (mac == null) {
      crc.update(bytes);
    } else {
      int start = bytes.position();
      crc.update(bytes);
      bytes.position(start);
      mac.update(bytes);
    }
  }

  /** Writes the trailer and ends the frame. */
  void putTrailer(MutableDirectBuffer buffer, int at) {
    buffer.putInt(at, (int) crc.getValue(), FrameFormat.ORDER);
    buffer.putInt(at + FrameFormat.TRAILER_ZERO_AT, 0);
    if (mac == null) {
      buffer.putBytes(at + FrameFormat.TRAILER_MAC_AT, NO_MAC);
    } else {
      mac.put(buffer, at + FrameFormat.TRAILER_MAC_AT);
    }
  }

  /** Verifies the trailer and ends the frame; returns null if it is valid. */
  @Nullable DropReason checkTrailer(DirectBuffer buffer, int at) {
    if (buffer.getInt(at, FrameFormat.ORDER) != (int) crc.getValue()
        || buffer.getInt(at + FrameFormat.TRAILER_ZERO_AT) != 0) {
      return DropReason.WRONG_CHECKSUM;
    }
    int macAt = at + FrameFormat.TRAILER_MAC_AT;
    boolean valid = mac == null ? isZero(buffer, macAt) : mac.matches(buffer, macAt);
    return valid ? null : DropReason.NOT_AUTHENTIC;
  }

  private boolean isZero(DirectBuffer buffer, int at) {
    buffer.getBytes(at, received);
    return java.util.Arrays.equals(received, NO_MAC);
  }
}
