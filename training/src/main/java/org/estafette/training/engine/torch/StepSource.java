package org.estafette.training.engine.torch;

import java.util.Map;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.reward.Grpo;
import org.estafette.algorithm.reward.Rollouts;

/** Gives a {@link TorchTrainer} what each of its steps learns from. */
@FunctionalInterface
interface StepSource {
  /**
   * @param input valid until the next step is asked for
   * @param tokens of the run's data that the step has used
   * @param terms of its loss; 0 if there is nothing to learn
   */
  record Step(StepInput input, int tokens, int terms, Map<String, Double> figures) {}

  Step next(int shard, long step);

  /** See {@link Rollouts#beginRound}. */
  default void beginRound(long end) {}

  static StepSource ofBatches(BatchSource batches, Batch.Tokens batch, TorchObjective objective) {
    StepInput input = new StepInput.Examples(batch);
    return (shard, step) -> {
      batches.fill(batch, shard, step);
      return new Step(input, batch.unpadded(), objective.terms(batch), Map.of());
    };
  }

  /** Steps on the model's own answers to the problems of these steps. */
  default StepSource answered(Sampler model, Rollouts rollouts, Grpo method) {
    StepSource data = this;
    return new StepSource() {
      @Override
      public void beginRound(long end) {
        rollouts.beginRound(end);
      }

      @Override
      public Step next(int shard, long step) {
        Rollouts.Step collected = rollouts.collect(model, shard, step);
        StepInput.Answers answers = StepInput.Answers.of(method, collected.groups());
        return new Step(
            answers, data.next(shard, step).tokens(), answers.tokens(), collected.figures());
      }
    };
  }
}
