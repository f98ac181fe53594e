package org.estafette.algorithm.stage.chain;

import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Stage} computes: the passes through its layers, and the steps of its optimizer. It
 * holds a <em>slice</em> of the parameters, of the gradient and of each moment.
 *
 * <p>What crosses a boundary is in vectors of exactly {@link #boundary} elements, which are valid
 * only during the call. Unless the boundary has 8 bits, their bytes arrive unchanged.
 */
public interface StageWork extends AutoCloseable {
  /** The number of the parameters among the vectors; moment i has the number 1 + i. */
  int PARAMETERS = 0;

  /** The number of the gradient among the vectors. */
  int GRADIENT = -1;

  /** In place of a stash: the newest parameters. */
  int CURRENT = -1;

  /** Elements of a slice; may be 0. */
  long length();

  int moments();

  void write(int vector, long offset, Float32Vector from);

  void read(int vector, long offset, Float32Vector into);

  /** The elements that cross a boundary for this micro-batch; 0 if it is to be left out. */
  long boundary(Batch.Tokens batch);

  default void beginRound() {}

  /** Zeroes the gradient, to which the backward passes add. */
  void beginGradient();

  /**
   * The forward pass of any stage but the last, with the newest parameters.
   *
   * @param slot below {@link StageNeeds#slots}; it and the batch stay reserved until {@link
   *     #backward}
   * @param in null at the first stage
   */
  void forward(int slot, Batch.Tokens batch, @Nullable Float32Vector in, Float32Vector out);

  /**
   * The backward pass of the micro-batch in that slot. If the stage {@link StageNeeds#recomputes},
   * it first repeats the forward pass with the same parameters.
   *
   * @param stash that holds the parameters to use, or {@link #CURRENT}
   * @param dIn null at the first stage
   */
  void backward(int slot, int stash, Float32Vector dOut, @Nullable Float32Vector dIn);

  /**
   * Both passes of the last stage.
   *
   * @param in null if this is also the first stage, as is {@code dIn}
   * @param scale factor on every counted token's gradient
   * @return the sum of the counted tokens' losses
   */
  double lossAndBackward(
      Batch.Tokens batch, @Nullable Float32Vector in, double scale, @Nullable Float32Vector dIn);

  /** Completes the gradient before a step. */
  default void endGradient() {}

  /** The sum of the squares of some elements of the gradient. */
  double squaredGradient(long offset, long count);

  /** Copies the parameters into a stash, below {@link StageNeeds#stashes}. */
  void stash(int stash);

  /** As {@link InnerOptimizer.Step#apply}. */
  void step(double rate, long number, double gradientScale);

  /**
   * Called after the last step of a round.
   *
   * @return whether parameters and moments are finite
   */
  boolean endRound();

  void resetMoments();

  /** As {@link InnerOptimizer.Step#numbers}; the stage may change them in place. */
  default double[] numbers() {
    return InnerOptimizer.Step.NONE;
  }

  @Override
  void close();
}
