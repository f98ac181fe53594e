package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.train.EntropySgd;

/**
 * Which optimizer leaves a narrow, deep valley for a wide one? Each parameter is a separate run.
 */
final class EntropySgdClaims implements OptimizerClaims {
  private static final double NARROW = 0.1;
  private static final double WIDE = 0.6;
  private static final double WIDE_AT = 2;
  private static final double BASIN = 3 * NARROW;

  @Override
  public List<Claim> measure(Effort effort) {
    int starts = effort.quick() ? 500 : 2000;
    Float64Vector start = Float64Vector.zeros(starts);
    for (int i = 0; i < starts; i++) {
      start.set(i, 0.12 * CounterRandom.gaussian(CounterRandom.key(effort.seed(), 8), i));
    }
    long key = CounterRandom.key(effort.seed(), 9);
    ReferenceTrainer.Objective noisy =
        (shard, step, x, gradient) -> {
          for (int i = 0; i < starts; i++) {
            gradient.set(i, slope(x.get(i)));
          }
          return 0;
        };
    InnerOptimizer entropy =
        new EntropySgd(
            20,
            0.03,
            0,
            0.75,
            1.5,
            1,
            (shard, n, i) -> CounterRandom.gaussian(CounterRandom.key(key, n), i));
    InnerOptimizer sgd = new EntropySgd(0, 0, 0, 0.75, 0, 1, (shard, n, i) -> 0);
    double stayed = staying(Rounds.alone(start, noisy, sgd, 0.01, 8000));
    double left = staying(Rounds.alone(start, noisy, entropy, 0.01, 400));
    return List.of(
        new Claim(
            "leaves a narrow valley in which SGD stays",
            text("%.0f %% stay, with SGD %.0f %%", 100 * left, 100 * stayed),
            left <= 0.2 && stayed >= 0.8));
  }

  /** The derivative of two valleys and a gentle bowl around both. */
  private static double slope(double x) {
    double wide = x - WIDE_AT;
    return 2 * x / (NARROW * NARROW) * Math.exp(-x * x / (2 * NARROW * NARROW))
        + wide / (WIDE * WIDE) * Math.exp(-wide * wide / (2 * WIDE * WIDE))
        + 0.05 * (x - WIDE_AT / 2);
  }

  private static double staying(Float64Vector x) {
    return (double) Arrays.stream(x.toArray()).filter(v -> Math.abs(v) < BASIN).count()
        / x.length();
  }
}
