package org.estafette.training.engine.torch;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.loss.Dpo;
import org.estafette.algorithm.reward.Grpo;
import org.estafette.memory.Float32Vector;
import org.estafette.training.engine.ConfiguredLoss;
import org.estafette.training.engine.Engine;
import org.jspecify.annotations.Nullable;

/** What the engine minimises, and in which units; see {@code losses.py}. */
sealed interface TorchObjective {
  static TorchObjective of(Engine.Setup setup, ConfiguredLoss loss) {
    return switch (setup.plan().objective()) {
      case CROSS_ENTROPY -> new Tokens();
      case PREFERENCES -> new Pairs(loss.option(Dpo.Provider.BETA), loss.reference());
      case REWARDS ->
          new Groups(
              setup.plan().config().rewards().method(),
              setup.plan().needsReference() ? loss.reference() : null);
      case OTHER -> throw new IllegalStateException("the planner gives PyTorch no other loss");
    };
  }

  /** Has a process with a model take this loss. */
  default void select(TorchProcess process) {}

  /** The terms of the loss on a batch of the data. */
  default int terms(Batch batch) {
    return batch.counted();
  }

  /** The examples that the smallest pass has. */
  default int fewestExamples() {
    return 1;
  }

  /** Whether a validation measures the cross-entropy, which needs no reference. */
  default boolean validatesTokens() {
    return true;
  }

  /** The cross-entropy, with which a process begins. */
  record Tokens() implements TorchObjective {}

  /** DPO on pairs of a chosen and a rejected answer. */
  record Pairs(double beta, Float32Vector reference) implements TorchObjective {
    @Override
    public void select(TorchProcess process) {
      process.ask(
          Map.of("op", "dpo", "beta", beta), List.of(reference.segment()), MemorySegment.NULL);
    }

    @Override
    public int terms(Batch batch) {
      return Dpo.pairs(batch);
    }

    @Override
    public int fewestExamples() {
      return 2;
    }

    @Override
    public boolean validatesTokens() {
      return false;
    }
  }

  /** GRPO on groups of answers. {@code reference} is null without a KL term. */
  record Groups(Grpo method, @Nullable Float32Vector reference) implements TorchObjective {
    @Override
    public void select(TorchProcess process) {
      process.ask(
          Map.ofEntries(
              Map.entry("op", "grpo"),
              Map.entry("temperature", method.temperature()),
              Map.entry("epsilon", method.epsilon()),
              Map.entry("epsilon_high", method.epsilonHigh()),
              Map.entry("beta", method.beta())),
          reference == null ? List.of() : List.of(reference.segment()),
          MemorySegment.NULL);
    }
  }
}
