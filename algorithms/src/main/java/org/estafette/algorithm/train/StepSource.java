package org.estafette.algorithm.train;

import java.util.Map;
import java.util.function.Function;

/**
 * Gives a trainer what each of its steps learns from.
 *
 * @param <I> what a loss is computed on
 */
@FunctionalInterface
public interface StepSource<I> {
  /**
   * @param input valid until the next step is asked for
   * @param tokens of the run's data that the step has used
   * @param terms of its loss; 0 if there is nothing to learn
   */
  record Step<I>(I input, int tokens, int terms, Map<String, Double> figures) {}

  /** The next step. This may sample from the trainer's model, and wait for the network. */
  Step<I> next(StepSamples samples);

  /**
   * Announces that the next steps are consecutive and end before that sample, so that one may be
   * prepared early.
   */
  default void beginRound(long end) {}

  /** The same steps in the form that an engine takes. */
  default <J> StepSource<J> map(Function<I, J> convert) {
    StepSource<I> source = this;
    return new StepSource<>() {
      @Override
      public void beginRound(long end) {
        source.beginRound(end);
      }

      @Override
      public Step<J> next(StepSamples samples) {
        Step<I> next = source.next(samples);
        return new Step<>(convert.apply(next.input()), next.tokens(), next.terms(), next.figures());
      }
    };
  }
}
