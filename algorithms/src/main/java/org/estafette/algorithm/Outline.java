package org.estafette.algorithm;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.estafette.memory.Precision;
import org.estafette.memory.ReadableVector;

/**
 * The summary that a server gets of a push whose values travel in the direct exchange. It suffices
 * to check and weigh the push.
 *
 * @param partition the number of the partition by which the push was cut
 * @param format the number of the format in which it was packed
 * @param sketch the direction by which the scheduler measures the agreement of pushes
 * @param sample the values at the coordinates by which the guards compare pushes
 */
public record Outline(
    long partition, int format, double squaredNorm, byte[] sketch, Sample sample) {
  /** A short vector in 8 bits, whose values are in units of {@code scale}. */
  public record Sample(double scale, byte[] values) implements ReadableVector {
    /** Rounds these values. */
    public static Sample of(double[] exact) {
      double scale = Arrays.stream(exact).map(Math::abs).max().orElse(0) / Byte.MAX_VALUE;
      byte[] values = new byte[exact.length];
      for (int i = 0; i < values.length; i++) {
        values[i] = (byte) Math.round(exact[i] / scale); // NaN gives 0.
      }
      return new Sample(scale, values);
    }

    @Override
    public long length() {
      return values.length;
    }

    @Override
    public Precision precision() {
      return Precision.FLOAT32;
    }

    @Override
    public double get(long index) {
      return scale * values[Math.toIntExact(index)];
    }

    @Override
    public double squaredNorm() {
      return IntStream.range(0, values.length).mapToDouble(i -> get(i) * get(i)).sum();
    }

    @Override
    public boolean isFinite() {
      return Double.isFinite(scale);
    }
  }
}
