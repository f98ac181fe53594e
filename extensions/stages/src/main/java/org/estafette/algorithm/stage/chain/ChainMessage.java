package org.estafette.algorithm.stage.chain;

import java.util.List;

/** What the driver and the stages of a chain say to each other; see {@link ChainEnvelope}. */
sealed interface ChainMessage {
  /** Driver to stage: the payload is a piece of one of the stage's vectors. */
  record Put(int vector, Span span) implements ChainMessage {}

  /** Driver to stage: sets the optimizer's scalars, or zeroes them and the moments. */
  record Restore(boolean reset, List<Double> numbers) implements ChainMessage {}

  /** The answer to {@link Put} and {@link Restore}. */
  record Taken() implements ChainMessage {}

  /** Driver to stage: asks for a piece of one of its vectors. */
  record Get(int vector, Span span) implements ChainMessage {}

  /** The answer to {@link Get}, with the piece as its payload. */
  record Got() implements ChainMessage {}

  /**
   * Driver to stage: a round of training begins.
   *
   * @param length of the stage's slice, as the driver knows it
   * @param tied the parts of the slice that the other end of the chain has, too
   */
  record Begin(RoundShape shape, double clipNorm, long length, List<Span> tied)
      implements ChainMessage {}

  /**
   * Driver to stage: the payload has the inputs and targets of the next batch.
   *
   * @param scale factor on the gradient of each counted token
   * @param rate of the step that the batch belongs to
   * @param step its number for the optimizer; 0 if it is skipped
   */
  record Tokens(double scale, double rate, long step) implements ChainMessage {}

  /** Driver to stage: no more batches come in this round. */
  record Stop() implements ChainMessage {}

  /** To the next stage: the payload has the activations of a micro-batch. */
  record Forward(long microBatch) implements ChainMessage {}

  /** To the stage before: the payload has their gradient. */
  record Backward(long microBatch) implements ChainMessage {}

  /** A piece of a tied table's gradient, from the last stage to the first. The sum is sent back. */
  record Tied() implements ChainMessage {}

  /**
   * The squared norm of a step's gradient: to the stage before, that of all later stages; to the
   * next, that of the whole.
   */
  record Norm(double squared) implements ChainMessage {}

  /**
   * Last stage to driver: the next batch has reached it.
   *
   * @param sum of its counted tokens' losses
   * @param gradientNorm of the latest common step; NaN if there is none
   */
  record Loss(double sum, double gradientNorm) implements ChainMessage {}

  /**
   * Stage to driver: its part of the round is done.
   *
   * @param squaredNorm its share of that of the last step's gradient; NaN if it took no step
   * @param finite whether its parameters and moments are
   * @param numbers the scalars of its optimizer
   */
  record Done(double squaredNorm, boolean finite, List<Double> numbers) implements ChainMessage {}
}
