package org.estafette.algorithm.data;

/**
 * Numbers the steps over a sequence of samples. Step s begins at sample s·B, for a batch of B.
 * After a slow worker has taken only a part of a batch, steps begin between those places; the upper
 * bits of the number then hold the offset. In both cases, the step that begins B samples later has
 * the next number.
 */
public final class StepNumbers {
  private static final int OFFSET_SHIFT = 40;

  private StepNumbers() {}

  /** The number of the step that begins at a sample. */
  public static long beginningAt(long sample, int batch) {
    return sample / batch + (sample % batch << OFFSET_SHIFT);
  }

  /** The sample at which a step begins. */
  public static long firstSample(long step, int batch) {
    return (step & (1L << OFFSET_SHIFT) - 1) * batch + (step >>> OFFSET_SHIFT);
  }
}
