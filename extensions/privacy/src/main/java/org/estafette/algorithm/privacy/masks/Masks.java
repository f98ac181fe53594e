package org.estafette.algorithm.privacy.masks;

import org.estafette.algorithm.random.KeyStream;
import org.estafette.memory.Elementwise;
import org.estafette.memory.FlatVector;

/**
 * Arithmetic modulo 2²⁴, which is exact in float32: pushes are quantized to such integers, so that
 * ChaCha20 masks can be added and removed without error.
 */
final class Masks {
  private static final int MODULUS = 1 << 24;

  private final double range;
  private final Elementwise each = new Elementwise(2);

  /**
   * Masks for pushes.
   *
   * @param range largest magnitude of an element
   */
  Masks(double range) {
    this.range = range;
  }

  /** Largest integer per worker for which the sum cannot overflow. */
  private static double steps(int workers) {
    return (MODULUS / 2 - 1) / workers;
  }

  /**
   * Clips a push and quantizes it with stochastic rounding. Rounding can lengthen a push, so it is
   * shortened until the rounded one is within the limit.
   *
   * @param clip largest norm of the quantized push; infinite for no limit, and no bias
   */
  void encode(FlatVector push, int workers, double clip, byte[] seed) {
    double unit = range / steps(workers);
    double scale = Double.isFinite(clip) ? scaleWithin(push, clip, unit, seed) : 1;
    run(seed, push, (x, bits) -> modulo(round(x * scale, unit, bits)));
  }

  private double scaleWithin(FlatVector push, double clip, double unit, byte[] seed) {
    double scale = Math.min(1, clip / Math.sqrt(push.squaredNorm()));
    // The margin grows, so that even a coarse grid takes few passes.
    for (double margin = 1e-5; ; margin = Math.min(0.5, 4 * margin)) {
      double norm = roundedNorm(push, scale, unit, seed);
      if (norm <= clip) {
        return scale;
      }
      scale *= clip / norm * (1 - margin);
    }
  }

  private double roundedNorm(FlatVector push, double scale, double unit, byte[] seed) {
    double[] squares = {0};
    run(
        seed,
        push,
        (x, bits) -> {
          double units = round(x * scale, unit, bits);
          squares[0] += units * units;
          return x;
        });
    return unit * Math.sqrt(squares[0]);
  }

  private double round(double x, double unit, long bits) {
    double exact = Math.clamp(x, -range, range) / unit;
    double floor = Math.floor(exact);
    return exact - floor > bits * 0x1.0p-32 ? floor + 1 : floor;
  }

  /** Turns a sum into the mean of that many pushes. */
  void decode(FlatVector sum, int workers, int summed) {
    double factor = range / steps(workers) / summed;
    each.apply(
        (values, from, count) -> {
          for (int i = 0; i < count; i++) {
            double x = modulo(values[0][i]);
            values[0][i] = factor * (x < MODULUS / 2 ? x : x - MODULUS);
          }
        },
        1,
        sum);
  }

  /** Adds or subtracts a mask. */
  void mask(FlatVector vector, byte[] seed, boolean add) {
    run(
        seed,
        vector,
        (x, bits) -> {
          long mask = bits & (MODULUS - 1);
          return modulo(add ? x + mask : x - mask);
        });
  }

  void add(FlatVector sum, FlatVector other) {
    each.apply(
        (values, from, count) -> {
          for (int i = 0; i < count; i++) {
            values[0][i] = modulo(values[0][i] + values[1][i]);
          }
        },
        1,
        sum,
        other);
  }

  private static double modulo(double x) {
    return x - MODULUS * Math.floor(x / MODULUS);
  }

  /** A function of an element and 32 random bits, as an unsigned number. */
  private interface WithBits {
    double of(double x, long bits);
  }

  private void run(byte[] seed, FlatVector vector, WithBits function) {
    KeyStream stream = new KeyStream(seed, 0, 0); // Each seed is used for one stream only.
    each.apply(
        (values, from, count) -> {
          for (int i = 0; i < count; i++) {
            values[0][i] = function.of(values[0][i], Integer.toUnsignedLong(stream.nextInt()));
          }
        },
        1,
        vector);
  }
}
