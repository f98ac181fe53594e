package org.estafette.memory;

import java.lang.foreign.ValueLayout;

/**
 * Applies functions that have no kernel of their own to the elements of several vectors, in float64
 * and in blocks that stay in the first-level cache. Allocates only when it is created. Not
 * thread-safe.
 */
public final class Elementwise {
  private static final ValueLayout.OfFloat F32 = ValueLayout.JAVA_FLOAT;
  private static final int BLOCK = 512;

  private final double[][] blocks;

  /**
   * @param vectors maximum number of vectors per call
   */
  public Elementwise(int vectors) {
    blocks = new double[vectors][BLOCK];
  }

  /** A function of the elements at the same index of several vectors. */
  @FunctionalInterface
  public interface Function {
    /**
     * Computes a block.
     *
     * @param values the vectors' elements; those of the first vectors may be changed
     * @param from index of the block's first element
     * @param count number of elements in the block
     */
    void apply(double[][] values, long from, int count);
  }

  /**
   * Applies a function to all elements.
   *
   * @param vectors of the same length
   * @param changed number of leading vectors that are written back
   */
  public void apply(Function function, int changed, FlatVector... vectors) {
    apply(function, changed, 0, vectors[0].length(), vectors);
  }

  /**
   * Applies a function to elements {@code from} … {@code to − 1}.
   *
   * @throws IllegalArgumentException if a vector is shorter, or there are too many
   */
  public void apply(Function function, int changed, long from, long to, FlatVector... vectors) {
    if (vectors.length > blocks.length) {
      throw new IllegalArgumentException(
          "vectors=" + vectors.length + " (expected at most " + blocks.length + ")");
    }
    for (FlatVector v : vectors) {
      if (v.length() < to) {
        throw Operands.wrongLength("vector", v, to);
      }
    }
    for (long at = from; at < to; at += BLOCK) {
      int count = (int) Math.min(BLOCK, to - at);
      for (int i = 0; i < vectors.length; i++) {
        read(vectors[i], at, blocks[i], count);
      }
      function.apply(blocks, at, count);
      for (int i = 0; i < changed; i++) {
        write(vectors[i], at, blocks[i], count);
      }
    }
  }

  private static void read(FlatVector from, long at, double[] into, int count) {
    switch (from) {
      case Float64Vector d -> System.arraycopy(d.array(), (int) at, into, 0, count);
      case Float32Vector f -> {
        for (int i = 0; i < count; i++) {
          into[i] = f.segment().getAtIndex(F32, at + i);
        }
      }
    }
  }

  private static void write(FlatVector to, long at, double[] values, int count) {
    switch (to) {
      case Float64Vector d -> System.arraycopy(values, 0, d.array(), (int) at, count);
      case Float32Vector f -> {
        for (int i = 0; i < count; i++) {
          f.segment().setAtIndex(F32, at + i, (float) values[i]);
        }
      }
    }
  }
}
