package org.estafette.algorithm.train;

import java.util.Arrays;
import java.util.List;
import org.estafette.memory.FlatVector;

/**
 * State that a trainer needs to continue after a restart.
 *
 * @param optimizerStep inner-optimizer steps taken
 * @param moments the inner optimizer's vectors, in its own order; not copied, so copy them before
 *     saving
 * @param numbers its scalar state
 */
public record TrainerState(long optimizerStep, List<FlatVector> moments, List<Double> numbers) {
  public TrainerState {
    moments = List.copyOf(moments);
    numbers = List.copyOf(numbers);
  }

  /** For an optimizer that keeps no numbers. */
  public TrainerState(long optimizerStep, List<FlatVector> moments) {
    this(optimizerStep, moments, List.of());
  }

  static TrainerState of(long optimizerStep, List<FlatVector> moments, InnerOptimizer.Step step) {
    return new TrainerState(optimizerStep, moments, Arrays.stream(step.numbers()).boxed().toList());
  }

  /** Restores the optimizer's scalars; missing ones become 0. */
  void restoreNumbers(InnerOptimizer.Step step) {
    double[] kept = step.numbers();
    for (int i = 0; i < kept.length; i++) {
      kept[i] = i < numbers.size() ? numbers.get(i) : 0;
    }
  }
}
