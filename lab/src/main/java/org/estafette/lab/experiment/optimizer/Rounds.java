package org.estafette.lab.experiment.optimizer;

import java.util.Arrays;
import java.util.Locale;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.random.Permutations;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;

/**
 * Synchronous rounds in float64: the participants take local steps from the same parameters, and
 * the server applies the mean of their pseudo-gradients. Worker k trains on shard k.
 */
final class Rounds {
  private static final double[] ONE = {1};

  final Float64Vector x;
  private final ReferenceTrainer[] workers;
  private final long[] steps;
  private final int localSteps;
  private final OuterOptimizer outer;
  private final Float64Vector delta;
  private final FlatVector[] mean;

  /**
   * Creates the workers.
   *
   * @param start copied
   * @param rate of the workers
   * @param inner each worker's optimizer
   */
  Rounds(
      Float64Vector start,
      int workers,
      ReferenceTrainer.Objective objective,
      InnerOptimizer inner,
      double rate,
      int localSteps,
      OuterOptimizer outer) {
    this.x = Float64Vector.of(start.toArray());
    this.workers = new ReferenceTrainer[workers];
    this.steps = new long[workers];
    this.localSteps = localSteps;
    this.outer = outer;
    this.delta = Float64Vector.zeros(x.length());
    this.mean = new FlatVector[] {Float64Vector.zeros(x.length())};
    int dimension = Math.toIntExact(x.length());
    for (int k = 0; k < workers; k++) {
      this.workers[k] = new ReferenceTrainer(dimension, objective, t -> rate, inner);
    }
  }

  /**
   * The parameters that a single worker reaches.
   *
   * @param start copied
   */
  static Float64Vector alone(
      Float64Vector start,
      ReferenceTrainer.Objective objective,
      InnerOptimizer optimizer,
      double rate,
      int steps) {
    int n = Math.toIntExact(start.length());
    OuterOptimizer server = new LinearOuter(new Rules.Sgd(1), n, Precision.FLOAT64);
    Rounds run = new Rounds(start, 1, objective, optimizer, rate, steps, server);
    run.round();
    return run.x;
  }

  /** A round of all workers. */
  void round() {
    int[] all = new int[workers.length];
    Arrays.setAll(all, k -> k);
    round(all);
  }

  /** A round of some workers, with all its exchanges. */
  void round(int... participants) {
    if (!(outer instanceof PhasedOuter phased)) {
      exchange(x, 0, localSteps, participants);
      return;
    }
    do {
      exchange(phased.question(x), phased.phase(), phased.steps(localSteps), participants);
    } while (phased.phase() != 0);
  }

  private void exchange(FlatVector sent, int phase, int count, int... participants) {
    mean[0].fill(0);
    for (int k : participants) {
      workers[k].load(sent);
      workers[k].train(new TrainOrder(count, k, steps[k], steps[k], 1, phase, 1), () -> false);
      steps[k] += count;
      workers[k].pseudoGradient(delta);
      mean[0].axpy(1.0 / participants.length, delta);
    }
    outer.apply(x, mean, ONE, 1);
  }

  /** Some of n workers, drawn without replacement. */
  static int[] draw(long key, int n, int count) {
    int[] drawn = new int[count];
    Arrays.setAll(drawn, i -> (int) Permutations.at(key, n, i));
    Arrays.sort(drawn);
    return drawn;
  }

  /** As {@link String#format} in English. */
  static String text(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
