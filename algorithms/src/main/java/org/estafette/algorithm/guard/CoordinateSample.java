package org.estafette.algorithm.guard;

import java.util.SplittableRandom;
import org.estafette.memory.ReadableVector;

/**
 * A fixed random sample of n coordinates. The cosine of two samples estimates that of the vectors,
 * with a standard error of about 1/√n.
 */
public final class CoordinateSample {
  private static final int OF_DIRECTIONS = 4096;

  private final long[] coordinates;

  /**
   * A sample of vectors of {@code length} numbers.
   *
   * @param maxSize number of coordinates; shorter vectors are read in full
   */
  public CoordinateSample(long length, int maxSize, long seed) {
    coordinates = new long[(int) Math.min(length, maxSize)];
    SplittableRandom random = new SplittableRandom(seed);
    // Stratified sampling: the coordinates are distinct, and ascending for memory locality.
    for (int i = 0; i < coordinates.length; i++) {
      long from = stratumStart(length, i);
      coordinates[i] = random.nextLong(from, stratumStart(length, i + 1));
    }
  }

  private long stratumStart(long length, int i) {
    return (long) ((double) length * i / coordinates.length);
  }

  public int size() {
    return coordinates.length;
  }

  /** The sample by which the guards compare the directions of pushes. */
  public static CoordinateSample ofDirections(long length, long seed) {
    return new CoordinateSample(length, OF_DIRECTIONS, seed);
  }

  /**
   * Reads the sample from a vector, or from one that is such a sample already.
   *
   * @return its L2 norm
   */
  public double read(ReadableVector vector, double[] into) {
    boolean sampled = vector.length() == coordinates.length;
    double squared = 0;
    for (int i = 0; i < coordinates.length; i++) {
      double value = vector.get(sampled ? i : coordinates[i]);
      into[i] = value;
      squared += value * value;
    }
    return Math.sqrt(squared);
  }
}
