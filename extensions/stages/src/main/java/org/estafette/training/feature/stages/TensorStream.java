package org.estafette.training.feature.stages;

import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Reads a mapped tensor and gives its pages back, so that serving a model does not load it. */
final class TensorStream extends InputStream {
  private static final long KEPT_BYTES = 4 << 20;

  private final MemorySegment tensor;
  private long position;
  private long kept;

  TensorStream(MemorySegment tensor, long from) {
    this.tensor = tensor;
    this.position = Math.min(from, tensor.byteSize());
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) {
    int count = (int) Math.min(length, tensor.byteSize() - position);
    if (count == 0 && length > 0) {
      return -1;
    }
    MemorySegment.copy(tensor, ValueLayout.JAVA_BYTE, position, into, offset, count);
    position += count;
    kept += count;
    if (kept >= KEPT_BYTES) {
      release();
    }
    return count;
  }

  /** Releases the whole tensor, because the system maps some pages around those that are read. */
  private void release() {
    kept = 0;
    if (tensor.isMapped()) {
      tensor.unload();
    }
  }

  @Override
  public void close() {
    release();
  }
}
