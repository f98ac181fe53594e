package org.estafette.training.engine.torch;

import org.estafette.algorithm.reward.RewardTask;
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

  /** The longest pack of {@code passes.py}, within which answers share their prompt. */
  private static final int LONGEST_PACK = 2048;

  static Passes of(Engine.Setup setup, TorchDevice device) {
    RunSize size = setup.size();
    if (setup.rewards().isPresent()) {
      return new Passes(
          ofGroups(setup.rewards().get().size(), size.batch(), device), size.recompute());
    }
    // Short chats leave most of the context empty. Twice their tokens have room for padding or
    // pairs.
    int tokens =
        size.batch() * Math.min(size.context(), 2 * setup.feed().filledLength(size.context()));
    return new Passes(device.isCpu() ? Math.min(tokens, ON_CPU) : tokens, size.recompute());
  }

  /**
   * Each pass of a group reads its prompt, so even on a CPU that is at most a quarter of a full
   * one.
   */
  private static int ofGroups(RewardTask.Size step, int groups, TorchDevice device) {
    long all = groups * (step.promptTokens() + (long) step.group() * step.answerTokens());
    int most =
        device.isCpu() ? Math.clamp(4L * step.promptTokens(), ON_CPU, LONGEST_PACK) : LONGEST_PACK;
    return (int) Math.min(all, Math.max(most, step.tokens()));
  }
}
