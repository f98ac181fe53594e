package org.estafette.device.cuda;

import java.util.concurrent.atomic.AtomicBoolean;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;

/**
 * A block of GPU memory. With bfloat16, a second copy of the elements in that format follows the
 * float32 elements.
 */
final class CudaArena implements DeviceArena {
  private final GpuContext gpu;
  private final DeviceVector all;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Address of element 0 in bfloat16; 0 if the device computes in float32. */
  final long bfloats;

  final ArenaFormats formats;

  CudaArena(GpuContext gpu, long address, long elements, long bfloats) {
    this.gpu = gpu;
    this.all = new DeviceVector(address, elements);
    this.bfloats = bfloats;
    this.formats = new ArenaFormats(elements);
  }

  @Override
  public DeviceVector all() {
    return all;
  }

  /** Index of the element at a float32 address. */
  long element(long address) {
    return (address - all.address()) / Float.BYTES;
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      gpu.free(this);
    }
  }
}
