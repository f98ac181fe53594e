package org.estafette.algorithm.outer;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.kernel.LinearStep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/**
 * Runs a linear outer rule in the direct exchange, where the values of pushes arrive later, and
 * only as a weighted sum.
 *
 * <pre>
 * when a push is applied:  take the rule's step with Δ = 0, in which the momentum moves x
 * when the sum arrives:    add to x, m and b what these pushes would have added by now
 * </pre>
 *
 * <p>By linearity, the result is that of the rule if each of the pushes had been their weighted
 * mean. So each push moves the model as far in the end as it would have alone.
 */
public final class RuleOnSums {
  /**
   * The step of one push.
   *
   * @param counter the number of earlier pushes
   * @param factor of the push in the sum
   */
  public record Step(long counter, double weight, double factor) {}

  private final LinearOuter outer;
  private final @Nullable AveragingOuter averaging;

  /**
   * How far a push of weight 1 moves x within its own period, on average. Members add a sum to
   * their models unchanged, so with this factor little is left for the server to send afterwards.
   */
  private final double scale;

  private RuleOnSums(LinearOuter outer, @Nullable AveragingOuter averaging) {
    this.outer = outer;
    this.averaging = averaging;
    LinearOuter probe = probe(0);
    FlatVector x = number(0);
    for (int t = 0; t < outer.period(); t++) {
      probe.apply(x, new FlatVector[] {number(1)}, new double[] {1}, 1);
    }
    this.scale = x.get(0) == 0 ? -1 : x.get(0) / outer.period();
  }

  /** Empty if the rule needs the values of each push. */
  public static Optional<RuleOnSums> of(OuterOptimizer outer) {
    AveragingOuter averaging = outer instanceof AveragingOuter own ? own : null;
    return (averaging == null ? outer : averaging.delegate()) instanceof LinearOuter linear
        ? Optional.of(new RuleOnSums(linear, averaging))
        : Optional.empty();
  }

  /**
   * Takes the step of a push without its values.
   *
   * @param parameters is asked only if they are needed
   */
  public Step step(Supplier<FlatVector> parameters, double weight) {
    long counter = outer.counter();
    if (averaging != null) {
      averaging.beforeStep(parameters.get());
    }
    LinearStep step = outer.rule().step(counter, weight);
    outer.restoreCounter(counter + 1);
    FlatVector momentum = outer.vectors().get(LinearOuter.MOMENTUM);
    FlatVector buffer = outer.vectors().get(LinearOuter.BUFFER);
    boolean refreshes = step.kind() == LinearStep.Kind.REFRESH;
    if (momentum != null && step.usesMomentum()) {
      if (refreshes || step.kind() == LinearStep.Kind.MOMENTUM) {
        momentum.scale(step.decay());
      }
      if (refreshes && buffer != null) {
        momentum.axpy(step.intoMomentum(), buffer);
      }
      parameters.get().axpy(-step.fromMomentum(), momentum);
    }
    if (refreshes && buffer != null) {
      if (step.fromBuffer() != 0) {
        parameters.get().axpy(-step.fromBuffer(), buffer);
      }
      buffer.fill(0);
    }
    return new Step(counter, weight, outer.isPlain() ? -step.fromGradient() : scale * weight);
  }

  /**
   * Applies the sum of the pushes of these steps, in which each push is scaled by its factor.
   *
   * @param addSum adds a multiple of that sum to a vector
   */
  public void complete(FlatVector x, List<Step> steps, ObjDoubleConsumer<FlatVector> addSum) {
    if (outer.isPlain()) {
      addSum.accept(x, 1);
    } else {
      distribute(x, steps, addSum);
    }
    if (averaging != null) {
      steps.forEach(step -> averaging.updateAverage(x, step.counter() + 1));
    }
  }

  /**
   * Replays the rule on a scalar from the first of these steps on, to find the multiples of the sum
   * that belong in x and in each of the rule's vectors.
   */
  private void distribute(FlatVector x, List<Step> steps, ObjDoubleConsumer<FlatVector> addSum) {
    Map<Long, Double> weights =
        steps.stream()
            .filter(step -> step.weight() != 0)
            .collect(Collectors.toMap(Step::counter, step -> Math.abs(step.weight())));
    if (weights.isEmpty()) {
      // A sum without weights holds only the rounding errors of earlier sums.
      weights = Map.of(outer.counter() - 1, 1.0);
    }
    LinearOuter probe = probe(Collections.min(weights.keySet()));
    FlatVector moved = number(0);
    FlatVector[] one = {number(1)};
    while (probe.counter() < outer.counter()) {
      probe.apply(moved, one, new double[] {weights.getOrDefault(probe.counter(), 0.0)}, 1);
    }
    double sum = scale * weights.values().stream().mapToDouble(Double::doubleValue).sum();
    addSum.accept(x, moved.get(0) / sum);
    outer
        .vectors()
        .forEach((name, vector) -> {
          double share = Objects.requireNonNull(probe.vectors().get(name)).get(0) / sum;
          if (share != 0) {
            addSum.accept(vector, share);
          }
        });
  }

  private LinearOuter probe(long counter) {
    LinearOuter probe = new LinearOuter(outer.rule(), 1, Precision.FLOAT64);
    probe.restoreCounter(counter);
    return probe;
  }

  private static FlatVector number(double value) {
    FlatVector number = Precision.FLOAT64.zeros(1);
    number.set(0, value);
    return number;
  }
}
