package org.estafette.kernel;

/**
 * The {@linkplain OuterKernels#best best} {@link OuterKernels} on the {@link ComputeThreads}. A
 * reduction adds the results of its pieces in order.
 */
public final class ParallelOuterKernels implements OuterKernels {
  public static final ParallelOuterKernels INSTANCE = new ParallelOuterKernels();

  /** Elements per block in {@link #gram}: blocks of 16 vectors fit in the L2 cache. */
  private static final int GRAM_BLOCK = 4096;

  /** Each piece of {@link #gram} needs a whole matrix of partial sums. */
  private static final long MAX_GRAM_PIECES = 128;

  private static final ThreadLocal<CoordinateSort> SORTS =
      ThreadLocal.withInitial(CoordinateSort::new);
  private static final OuterKernels KERNELS = OuterKernels.best();

  private ParallelOuterKernels() {}

  @Override
  public String name() {
    return KERNELS.name();
  }

  /** Simulations make millions of calls on a few elements, which must not pay for the pool. */
  private static boolean isShort(long length) {
    return length <= KernelCall.GRAIN;
  }

  @Override
  public void fill(long x, long length, float value) {
    if (isShort(length)) {
      KERNELS.fill(x, length, value);
      return;
    }
    KernelCall.overElements(length)
        .split(x)
        .withFloat(value)
        .run(KERNELS, (k, p) -> k.fill(p.address(), p.size(), p.floatValue()));
  }

  @Override
  public void scale(long x, long length, float a) {
    if (isShort(length)) {
      KERNELS.scale(x, length, a);
      return;
    }
    KernelCall.overElements(length)
        .split(x)
        .withFloat(a)
        .run(KERNELS, (k, p) -> k.scale(p.address(), p.size(), p.floatValue()));
  }

  @Override
  public void addScaled(long into, long y, long x, long length, float a) {
    if (isShort(length)) {
      KERNELS.addScaled(into, y, x, length, a);
      return;
    }
    KernelCall.overElements(length)
        .split(into)
        .split(y)
        .split(x)
        .withFloat(a)
        .run(
            KERNELS,
            (k, p) -> k.addScaled(p.address(), p.address(), p.address(), p.size(), p.floatValue()));
  }

  @Override
  public void difference(long into, long a, long b, long length) {
    if (isShort(length)) {
      KERNELS.difference(into, a, b, length);
      return;
    }
    KernelCall.overElements(length)
        .split(into)
        .split(a)
        .split(b)
        .run(KERNELS, (k, p) -> k.difference(p.address(), p.address(), p.address(), p.size()));
  }

  @Override
  public void delayCompensate(long g, long now, long atPull, long length, float lambda) {
    if (isShort(length)) {
      KERNELS.delayCompensate(g, now, atPull, length, lambda);
      return;
    }
    KernelCall.overElements(length)
        .split(g)
        .split(now)
        .split(atPull)
        .withFloat(lambda)
        .run(
            KERNELS,
            (k, p) ->
                k.delayCompensate(p.address(), p.address(), p.address(), p.size(), p.floatValue()));
  }

  @Override
  public double dot(long a, long b, long length) {
    if (isShort(length)) {
      return KERNELS.dot(a, b, length);
    }
    return KernelCall.overElements(length)
        .split(a)
        .split(b)
        .sum(KERNELS, (k, p) -> p.add(k.dot(p.address(), p.address(), p.size())));
  }

  @Override
  public boolean isFinite(long x, long length) {
    if (isShort(length)) {
      return KERNELS.isFinite(x, length);
    }
    double failed =
        KernelCall.overElements(length)
            .split(x)
            .sum(KERNELS, (k, p) -> p.add(k.isFinite(p.address(), p.size()) ? 0 : 1));
    return failed == 0;
  }

  @Override
  public void weightedSum(long into, long[] xs, double[] weights, int count, long length) {
    if (isShort(length)) {
      KERNELS.weightedSum(into, xs, weights, count, length);
      return;
    }
    KernelCall.overElements(length)
        .with(count)
        .split(into)
        .withObject(xs)
        .withObject(weights)
        .run(
            KERNELS,
            (k, p) -> {
              int n = p.integer();
              k.weightedSum(
                  p.address(),
                  p.within(p.object(long[].class), n),
                  p.object(double[].class),
                  n,
                  p.size());
            });
  }

  @Override
  public void linearSteps(
      long x, long m, long b, long[] pushes, LinearStep[] steps, int count, long length) {
    if (isShort(length)) {
      KERNELS.linearSteps(x, m, b, pushes, steps, count, length);
      return;
    }
    KernelCall.overElements(length)
        .with(count)
        .split(x)
        .split(m)
        .split(b)
        .withObject(pushes)
        .withObject(steps)
        .run(
            KERNELS,
            (k, p) -> {
              int n = p.integer();
              k.linearSteps(
                  p.address(),
                  p.address(),
                  p.address(),
                  p.within(p.object(long[].class), n),
                  p.object(LinearStep[].class),
                  n,
                  p.size());
            });
  }

  @Override
  public void adamStep(long x, long m, long v, long gradient, AdamStep step, long length) {
    if (isShort(length)) {
      KERNELS.adamStep(x, m, v, gradient, step, length);
      return;
    }
    KernelCall.overElements(length)
        .split(x)
        .split(m)
        .split(v)
        .split(gradient)
        .withObject(AdamStep.Float32.of(step))
        .run(KERNELS, ParallelOuterKernels::adam);
  }

  /**
   * Calls the loops themselves, so that the coefficients are derived once and not for each piece.
   */
  private static void adam(OuterKernels kernels, Piece p) {
    long x = p.address();
    long m = p.address();
    long v = p.address();
    long gradient = p.address();
    AdamStep.Float32 step = p.object(AdamStep.Float32.class);
    if (kernels instanceof OuterKernelsScalar) {
      OuterKernelsScalar.adam(x, m, v, gradient, step, p.size());
    } else {
      OuterKernelsVectorSteps.adam(x, m, v, gradient, p.size(), step);
    }
  }

  public void trimmedMean(long into, long[] xs, int count, int trim, long length) {
    KernelCall.overElements(length)
        .with(count)
        .split(into)
        .withObject(xs)
        .with(trim)
        .run(
            SORTS,
            (sorts, p) -> {
              int n = p.integer();
              sorts
                  .get()
                  .trimmedMean(
                      p.address(), p.within(p.object(long[].class), n), n, p.integer(), p.size());
            });
  }

  /** into[i·count + j] ← Σ xs[i]·xs[j] for i ≤ j, and 0 for i > j. */
  public void gram(long[] xs, int count, long length, double[] into) {
    long grain =
        KernelCall.GRAIN * Math.max(1, Math.ceilDiv(length, MAX_GRAM_PIECES * KernelCall.GRAIN));
    KernelCall.over(length, 1, grain)
        .with(count)
        .withObject(xs)
        .sums(into, count * count, KERNELS, ParallelOuterKernels::gram);
  }

  private static void gram(OuterKernels kernels, Piece p) {
    int count = p.integer();
    long[] xs = p.within(p.object(long[].class), count);
    for (long done = 0; done < p.size(); done += GRAM_BLOCK) {
      long n = Math.min(GRAM_BLOCK, p.size() - done);
      for (int i = 0; i < count; i++) {
        for (int j = i; j < count; j++) {
          p.add(i * count + j, kernels.dot(xs[i] + 4 * done, xs[j] + 4 * done, n));
        }
      }
    }
  }
}
