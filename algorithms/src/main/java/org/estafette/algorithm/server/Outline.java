package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.function.DoubleConsumer;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import org.estafette.algorithm.guard.CoordinateSample;
import org.estafette.algorithm.scheduler.Sketcher;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.ReadableVector;
import org.jspecify.annotations.Nullable;

/**
 * All that a server sees of a push whose values travel between the workers: its norm, and the
 * coordinates by which the guard and the weights compare directions. That suffices to check and
 * weigh it. Applying it only tells the factor with which others are to add it to the model.
 */
public final class Outline implements Lease, ReadableVector {

  private final long length;
  private final long[] coordinates;
  private final Sample sample;
  private final @Nullable Transfer exchange;
  private final DoubleConsumer applied;

  /** What travels. The values are in units of {@code scale}. */
  @SuppressWarnings("ArrayRecordComponent") // Nobody compares samples.
  public record Sample(double squaredNorm, double scale, byte[] values) {

    /** Reads a push at its {@link #coordinates}. */
    public static Sample of(ReadableVector push, long[] coordinates) {
      double[] exact = LongStream.of(coordinates).mapToDouble(push::get).toArray();
      double scale = DoubleStream.of(exact).map(Math::abs).max().orElse(0) / Byte.MAX_VALUE;
      byte[] values = new byte[exact.length];
      for (int i = 0; i < values.length; i++) {
        values[i] = (byte) Math.round(exact[i] / scale); // NaN gives 0.
      }
      return new Sample(push.squaredNorm(), scale, values);
    }
  }

  /**
   * @param exchange the latest one among the workers, which stands for the time of this push's
   *     link; null before the first
   * @param applied is told the factor if the server accepts the push
   * @throws IllegalArgumentException if the sample is not one of these coordinates
   */
  public Outline(
      long length,
      long[] coordinates,
      Sample sample,
      @Nullable Transfer exchange,
      DoubleConsumer applied) {
    if (sample.values().length != coordinates.length
        || sample.squaredNorm() < 0
        || !Double.isFinite(sample.scale())) {
      throw new IllegalArgumentException(
          "a sample of "
              + sample.values().length
              + " values (expected "
              + coordinates.length
              + " finite ones)");
    }
    this.length = length;
    this.coordinates = coordinates;
    this.sample = sample;
    this.exchange = exchange;
    this.applied = applied;
  }

  /** Those that the server of a run with this seed reads, in order. */
  public static long[] coordinates(long length, long seed) {
    return LongStream.concat(
            new Sketcher(length).sample().coordinates(),
            CoordinateSample.ofDirections(length, seed).coordinates())
        .sorted()
        .distinct()
        .toArray();
  }

  @Nullable Transfer exchange() {
    return exchange;
  }

  void apply(double factor) {
    applied.accept(factor);
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public double get(long index) {
    int found = Arrays.binarySearch(coordinates, index);
    if (found < 0) {
      throw new IllegalStateException(
          "coordinate " + index + " of an outline (expected one of its sample)");
    }
    return sample.scale() * sample.values()[found];
  }

  @Override
  public double squaredNorm() {
    return sample.squaredNorm();
  }

  @Override
  public boolean isFinite() {
    return Double.isFinite(squaredNorm());
  }

  @Override
  public ReadableVector values() {
    return this;
  }

  @Override
  public FlatVector vector() {
    throw new IllegalStateException("the vector of an outline (expected a server that needs none)");
  }

  @Override
  public Lease retain() {
    return this;
  }

  @Override
  public void close() {}
}
