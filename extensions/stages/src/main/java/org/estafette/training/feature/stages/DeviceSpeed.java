package org.estafette.training.feature.stages;

import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.kernel.ComputeThreads;

/**
 * Measures how fast a device multiplies matrices, which is most of what a stage does. Until the JVM
 * has compiled the kernels they are up to a hundred times slower, so it goes on until the fastest
 * product has stayed the same for a while.
 */
final class DeviceSpeed {
  private static final int ROWS_OF_THREAD = 128;
  private static final int MOST_ROWS = 1024;
  private static final int WIDEST = 768;

  /** The time and the number of products without a gain, after which the speed is settled. */
  private static final long STEADY_NANOS = 300_000_000;

  private static final int STEADY_PRODUCTS = 400;
  private static final double GAIN = 1.05;
  private static final long LONGEST_NANOS = 15_000_000_000L;

  private DeviceSpeed() {}

  /** Multiply-adds per second with that many threads. */
  static double measure(Device device, int modelWidth, int threads) {
    int width = Math.min(modelWidth, WIDEST);
    int rows =
        device.name().equals("cpu") ? Math.min(MOST_ROWS, ROWS_OF_THREAD * threads) : MOST_ROWS;
    long block = (long) rows * width;
    long weights = (long) width * width;
    try (var _ = ComputeThreads.use(threads);
        DeviceArena arena = device.allocate("a trial of speed", 2 * block + weights)) {
      DeviceVector in = arena.all().slice(0, block);
      DeviceVector out = arena.all().slice(block, block);
      DeviceVector matrix = arena.all().slice(2 * block, weights);
      device.fill(arena.all(), 0.5f);
      long nanos =
          fastest(() -> {
            device.multiply(false, true, rows, width, width, in, matrix, false, out);
            device.synchronize();
          });
      return 1e9 * rows * weights / Math.max(1, nanos);
    }
  }

  private static long fastest(Runnable product) {
    long began = System.nanoTime();
    long now = began;
    long gainedAt = began;
    long fastest = Long.MAX_VALUE;
    int steady = 0;
    while ((steady < STEADY_PRODUCTS || now - gainedAt < STEADY_NANOS)
        && now - began < LONGEST_NANOS) {
      long before = now;
      product.run();
      now = System.nanoTime();
      steady++;
      if (GAIN * (now - before) < fastest) {
        gainedAt = now;
        steady = 0;
      }
      fastest = Math.min(fastest, now - before);
    }
    return fastest;
  }
}
