package org.estafette.training.engine.torch;

import org.estafette.training.model.RunSize;

/**
 * How the engine divides a step, which changes its memory but not its result.
 *
 * @param tokens the most in a pass, unless one example has more
 * @param recompute whether activations are computed again for the gradient
 */
record Passes(int tokens, boolean recompute) {
  /** A CPU is no faster on more, and their activations are most of a small model's memory. */
  private static final int ON_CPU = 256;

  static Passes of(RunSize size, TorchDevice device) {
    int tokens = size.batch() * size.context();
    return new Passes(device.isCpu() ? Math.min(tokens, ON_CPU) : tokens, size.recompute());
  }
}
