package org.estafette.algorithm.model.llama;

/** What a block keeps for its gradient, besides its input. */
enum Keeping {
  /** All that the gradient reads. */
  ALL,

  /**
   * The results of its products and of attention, in bfloat16; the cheap steps between them are
   * repeated. This takes less than half the memory. The loss is the same, and the gradient has the
   * rounding errors of mixed precision.
   */
  PRODUCTS,

  /** Nothing: the block is computed again. */
  NOTHING
}
