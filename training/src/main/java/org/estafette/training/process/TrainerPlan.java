package org.estafette.training.process;

import java.util.function.LongFunction;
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
 * @param schedule the learning-rate schedule for so many steps, or for the run's tokens if that is
 *     0
 * @param highestRate of the schedule
 * @param shards training shards of the run
 * @param queued whether the steps of an order are those of one queue for all workers
 * @param skipsRounds whether a worker that falls behind skips rounds, as it does without a server
 * @param buffers how much of a round's change of the buffers a process hands in
 * @param preparation processes pseudo-gradients; null for none
 * @param timeout seconds that a worker waits for an answer; a process's steps may take a multiple
 *     of it
 * @param trained receives the steps and tokens so far, after each round
 */
public record TrainerPlan(
    Layout layout,
    UnaryOperator<String> saved,
    LongFunction<LearningRate> schedule,
    double highestRate,
    int shards,
    boolean queued,
    boolean skipsRounds,
    BufferDamping buffers,
    @Nullable PushPreparation preparation,
    double timeout,
    Trained trained) {
  /** Learns how many tokens a step has. */
  @FunctionalInterface
  public interface Trained {
    /** So many steps on whole batches have had these tokens. */
    void measured(double steps, long tokens);
  }
}
