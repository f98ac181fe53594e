package org.estafette.algorithm.stage;

import java.util.Iterator;
import org.apiguardian.api.API;

/**
 * The order in which each stage makes its passes and updates. The order is fixed, so results do not
 * depend on timing.
 *
 * <p>The micro-batches of a round are numbered from 0, and divided into steps. For each step, a
 * stage makes the {@link #passes} and then updates its parameters with the gradients of those
 * backward passes. Micro-batches go forward in order, and backward in order. By the last update all
 * must be back.
 *
 * <p>All schedules take equally many steps at the same learning rate, and empty the pipeline at the
 * end of a round. Stages that step together clip by the norm of the whole gradient, and P stages
 * that step on their own clip each at {@code inner.clip}/√P. The optimizer {@code
 * coordinate-clipping} takes a threshold for each stage, and so differs from one machine even with
 * {@code flush}.
 */
@API(status = API.Status.STABLE)
public interface Schedule {
  /**
   * A stage's place in its chain.
   *
   * @param later the number of stages after it
   * @param slowLinks how many of the boundaries after it are slow
   * @param microBatches of a batch; a step has at least that many
   */
  record Position(int later, int slowLinks, int microBatches) {}

  /**
   * The micro-batches of a step.
   *
   * @param first the number of its first one
   * @param end that of the first one of the next step
   * @param total the micro-batches of the round
   */
  record Step(long first, long end, long total) {}

  /** The weights with which a backward pass is made. */
  enum Weights {
    /** No update comes between a micro-batch's two passes. */
    UNCHANGED,

    /** Those of the forward pass, of which the stage keeps a copy. */
    STASHED,

    /** The newest, with which the stage first repeats the forward pass. */
    CURRENT
  }

  /**
   * The most forward passes that a stage makes between the two passes of a micro-batch. It is 0 for
   * the last stage, and decides how many activations a stage must keep.
   */
  int ahead(Position at);

  /** The passes between the update of the step before and that of this step. */
  Iterator<Pass> passes(Position at, Step step);

  /** The weights of the backward passes. */
  Weights weights();

  /**
   * Whether all stages update together. They then clip by the norm of the whole gradient, and add
   * the gradients of a tied table. Otherwise each of P stages clips its own at 1/√P of the limit.
   */
  boolean commonStep();
}
