package org.estafette.bench.finetune;

import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.kernel.ComputeThreads;

/** The rate of a large matrix product in float32, as a measure of what the machine can do. */
final class SgemmRate {
  private static final int SIDE = 2048;
  private static final int PRODUCTS = 20;

  private SgemmRate() {}

  /** Operations per second on the clock, in the fastest of several products. */
  @SuppressWarnings("try")
  static double onAllProcessors() {
    long size = (long) SIDE * SIDE;
    try (ComputeThreads.Scope all = ComputeThreads.use(Runtime.getRuntime().availableProcessors());
        Device device = Devices.open("cpu");
        DeviceArena arena = device.allocate("sgemm", 3 * size)) {
      device.fill(arena.all(), 0.37f);
      DeviceVector a = arena.all().slice(0, size);
      DeviceVector b = arena.all().slice(size, size);
      DeviceVector c = arena.all().slice(2 * size, size);
      long fastest = Long.MAX_VALUE;
      for (int i = 0; i < PRODUCTS; i++) {
        long start = System.nanoTime();
        device.multiplyInFloat32(false, false, SIDE, SIDE, SIDE, a, b, c);
        fastest = Math.min(fastest, System.nanoTime() - start);
      }
      return 2e9 * size * SIDE / fastest;
    }
  }
}
