package org.estafette.kernel;

/**
 * {@link OuterKernels} with the Vector API. This class only splits the memory into chunks. The
 * loops are small static methods in the other classes: the JIT compiles each of them separately,
 * which keeps vectors in registers and avoids allocations.
 */
final class OuterKernelsVector implements OuterKernels {
  /** Elements per call of a loop, so that it can use an int counter. */
  private static final int CHUNK = 1 << 20;

  /**
   * Elements per block in {@link #linearSteps}: x, m and b take 96 KB and stay in the L2 cache;
   * each push is read in runs of 32 KB, which are long enough for the hardware prefetcher.
   */
  static final int BLOCK = 8192;

  @Override
  public String name() {
    return "vector-" + OuterKernelsVectorLoops.FLOATS.vectorBitSize();
  }

  @Override
  public void fill(long x, long length, float value) {
    for (long done = 0; done < length; done += CHUNK) {
      OuterKernelsVectorLoops.fill(x + 4 * done, chunk(length - done), value);
    }
  }

  @Override
  public void scale(long x, long length, float a) {
    for (long done = 0; done < length; done += CHUNK) {
      OuterKernelsVectorLoops.scale(x + 4 * done, chunk(length - done), a);
    }
  }

  @Override
  public void addScaled(long into, long y, long x, long length, float a) {
    for (long done = 0; done < length; done += CHUNK) {
      long o = 4 * done;
      OuterKernelsVectorLoops.addScaled(into + o, y + o, x + o, chunk(length - done), a);
    }
  }

  @Override
  public void difference(long into, long a, long b, long length) {
    for (long done = 0; done < length; done += CHUNK) {
      long o = 4 * done;
      OuterKernelsVectorLoops.difference(into + o, a + o, b + o, chunk(length - done));
    }
  }

  @Override
  public void weightedSum(long into, long[] xs, double[] weights, int count, long length) {
    for (long done = 0; done < length; done += CHUNK) {
      OuterKernelsVectorSums.weightedSum(into, 4 * done, xs, weights, count, chunk(length - done));
    }
  }

  @Override
  public double dot(long a, long b, long length) {
    return OuterKernelsVectorSums.dot(a, b, length);
  }

  @Override
  public boolean isFinite(long x, long length) {
    for (long done = 0; done < length; done += CHUNK) {
      if (!OuterKernelsVectorSums.isFinite(x + 4 * done, chunk(length - done))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void delayCompensate(long g, long now, long atPull, long length, float lambda) {
    for (long done = 0; done < length; done += CHUNK) {
      long o = 4 * done;
      OuterKernelsVectorLoops.delayCompensate(
          g + o, now + o, atPull + o, chunk(length - done), lambda);
    }
  }

  @Override
  public void linearSteps(
      long x, long m, long b, long[] pushes, LinearStep[] steps, int count, long length) {
    for (long done = 0; done < length; done += BLOCK) {
      long o = 4 * done;
      int n = (int) Math.min(BLOCK, length - done);
      int j = 0;
      while (j < count) {
        if (OuterKernelsVectorRuns.startsAt(j, steps, count)) {
          OuterKernelsVectorRuns.run(x + o, m + o, b + o, pushes, o, steps, j, n);
          j += OuterKernelsVectorRuns.RUN;
        } else {
          OuterKernelsVectorSteps.step(x + o, m + o, b + o, pushes[j] + o, n, steps[j]);
          j++;
        }
      }
    }
  }

  @Override
  public void adamStep(long x, long m, long v, long gradient, AdamStep step, long length) {
    AdamStep.Float32 c = AdamStep.Float32.of(step);
    for (long done = 0; done < length; done += CHUNK) {
      long o = 4 * done;
      OuterKernelsVectorSteps.adam(x + o, m + o, v + o, gradient + o, chunk(length - done), c);
    }
  }

  private static int chunk(long left) {
    return (int) Math.min(CHUNK, left);
  }
}
