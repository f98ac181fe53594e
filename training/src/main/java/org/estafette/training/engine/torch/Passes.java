package org.estafette.training.engine.torch;

import org.estafette.training.engine.Engine;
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

  static Passes of(Engine.Setup setup, TorchDevice device) {
    RunSize size = setup.size();
    // Short chats leave most of the context empty. Twice their tokens have room for padding or
    // pairs.
    int tokens =
        size.batch() * Math.min(size.context(), 2 * setup.feed().filledLength(size.context()));
    return new Passes(device.isCpu() ? Math.min(tokens, ON_CPU) : tokens, size.recompute());
  }
}
