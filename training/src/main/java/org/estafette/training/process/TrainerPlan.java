package org.estafette.training.process;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.PushPreparation;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/**
 * What a trainer in a process needs to know of the run.
 *
 * @param layout tensors of the model
 * @param saved maps their names to those in checkpoints; the process may use either
 * @param schedule the current learning-rate schedule
 * @param highestRate of the schedule
 * @param shards training shards of the run
 * @param skipsRounds whether a worker that falls behind skips rounds, as it does without a server
 * @param buffers how much of a round's change of the buffers a process hands in
 * @param preparation processes pseudo-gradients; null for none
 * @param timeout seconds that a worker waits for an answer; a process's steps may take a multiple
 *     of it
 * @param trained receives each round's steps and tokens
 */
public record TrainerPlan(
    Layout layout,
    UnaryOperator<String> saved,
    Supplier<LearningRate> schedule,
    double highestRate,
    int shards,
    boolean skipsRounds,
    BufferDamping buffers,
    @Nullable PushPreparation preparation,
    double timeout,
    Trained trained) {
  /** Receives the tokens of a round. */
  @FunctionalInterface
  public interface Trained {
    /** Records the steps and tokens of a round. */
    void round(long steps, long tokens);
  }
}
