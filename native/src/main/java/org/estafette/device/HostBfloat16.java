package org.estafette.device;

import java.lang.ref.Reference;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.Float32Vector;

/** Converts to and from bfloat16 on the host, for devices that cannot. */
final class HostBfloat16 {
  private HostBfloat16() {}

  static void narrow(Device device, DeviceVector from, DeviceVector to, long count) {
    Float32Vector wide = Float32Vector.allocate(count);
    Float32Vector narrow = Float32Vector.allocate(Math.ceilDiv(count, 2));
    device.download(from, wide);
    WeightKernels.toBfloat16(
        WeightFormat.FLOAT32, wide.address(), narrow.address(), Math.toIntExact(count));
    Reference.reachabilityFence(wide);
    device.upload(narrow, to);
  }

  static void widen(Device device, DeviceVector from, DeviceVector to, long count) {
    Float32Vector wide = Float32Vector.allocate(count);
    Float32Vector narrow = Float32Vector.allocate(Math.ceilDiv(count, 2));
    device.download(from, narrow);
    WeightKernels.widen(
        WeightFormat.BFLOAT16, narrow.address(), wide.address(), Math.toIntExact(count));
    Reference.reachabilityFence(narrow);
    device.upload(wide, to);
  }
}
