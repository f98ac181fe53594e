package org.estafette.actor.run;

import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.kernel.ComputeThreads;

/** Measures how fast a device multiplies matrices, which is most of what a stage does. */
final class DeviceSpeed {
  private static final int ROWS = 256;
  private static final int WIDEST = 1024;
  private static final long NANOS = 300_000_000;

  /** The first products compile code and fill caches. */
  private static final int LEAST_PRODUCTS = 5;

  private DeviceSpeed() {}

  /**
   * Multiply-adds per second with that many threads. The fastest product counts, as the others were
   * disturbed by a JVM that is still starting.
   */
  static double measure(Device device, int modelWidth, int threads) {
    int width = Math.min(modelWidth, WIDEST);
    long rows = (long) ROWS * width;
    long weights = (long) width * width;
    try (var _ = ComputeThreads.use(threads);
        DeviceArena arena = device.allocate("a trial of speed", 2 * rows + weights)) {
      DeviceVector in = arena.all().slice(0, rows);
      DeviceVector out = arena.all().slice(rows, rows);
      DeviceVector matrix = arena.all().slice(2 * rows, weights);
      device.fill(arena.all(), 0.5f);
      long fastest = Long.MAX_VALUE;
      long end = System.nanoTime() + NANOS;
      for (int n = 0; n < LEAST_PRODUCTS || System.nanoTime() - end < 0; n++) {
        long began = System.nanoTime();
        device.multiply(false, true, ROWS, width, width, in, matrix, false, out);
        device.synchronize();
        fastest = Math.min(fastest, System.nanoTime() - began);
      }
      return 1e9 * ROWS * weights / Math.max(1, fastest);
    }
  }
}
