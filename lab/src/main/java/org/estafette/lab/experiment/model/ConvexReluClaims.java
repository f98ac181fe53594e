package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.memory.Float64Vector;

/**
 * {@link ConvexRelu} against gradient descent, on eight evenly spaced points in [−1, 1] with random
 * labels. A second, constant column serves as the bias.
 */
final class ConvexReluClaims implements ModelClaims {
  private static final int POINTS = 8;
  private static final double BETA = 0.05;
  private static final double EXACT = 1e-12;

  /** How far the attacker can move a point; neighbours are 0.29 apart. */
  private static final double REACH = 0.1;

  private static final int ATTEMPTS = 2000;
  private static final int STARTS = 4;
  private static final int STEPS = 10_000;
  private static final double RATE = 0.02;

  /** Gaps are to the dual bound; the rest are excesses over the optimum, and objectives. */
  private record Result(
      double gap, double narrow, double wide, double robustGap, double robust, double attacked) {}

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Result> seeds = OverSeeds.measure(effort, ConvexReluClaims::measure);
    double gap = largest(seeds, Result::gap);
    double closest = -largest(seeds, r -> -Math.min(r.narrow(), r.wide()));
    double robustGap = largest(seeds, Result::robustGap);
    return List.of(
        new Claim(
            "ADMM's network is within 1e-12 of the optimum over all widths",
            text("at most %.1e from the dual bound", gap),
            gap <= EXACT),
        new Claim(
            "no step of gradient descent is below that optimum",
            text(
                "above it by %s with 3 neurons, %s with 20; at least by %.1e",
                seeds.text(Result::narrow), seeds.text(Result::wide), closest),
            closest >= -EXACT),
        new Claim(
            "under attack, the adversarially trained network has its program's optimum, to 1e-12",
            text("at most %.1e from the dual bound", robustGap),
            robustGap <= EXACT),
        new Claim(
            "under attack, it is ahead of the network that is best on clean data",
            text(
                "objective %s against %s",
                seeds.text(Result::robust), seeds.text(Result::attacked)),
            seeds.mean(Result::robust) < seeds.mean(Result::attacked)));
  }

  private static double largest(OverSeeds<Result> seeds, ToDoubleFunction<Result> figure) {
    return seeds.results().stream().mapToDouble(figure).max().orElseThrow();
  }

  private static Result measure(long seed) {
    RandomGenerator random =
        CounterRandom.stream(CounterRandom.key(CounterRandom.key("convex ReLU"), seed));
    double[][] x = new double[POINTS][];
    Arrays.setAll(x, k -> new double[] {2.0 * k / (POINTS - 1) - 1, 1});
    double[] y = new double[POINTS];
    Arrays.setAll(y, _ -> 2 * random.nextDouble() - 1);
    ConvexRelu.Solution plain = ConvexRelu.solve(x, y, BETA);
    ConvexRelu.Solution robust = ConvexRelu.solveUnderAttack(x, y, BETA, new double[] {REACH, 0});
    double optimum = plain.network().objective(x, y, BETA);
    double defended = underAttack(robust.network(), x, y);
    return new Result(
        Math.abs(optimum - plain.lowerBound()),
        descend(3, x, y, random) - optimum,
        descend(20, x, y, random) - optimum,
        Math.abs(defended - robust.lowerBound()),
        defended,
        underAttack(plain.network(), x, y));
  }

  /** The objective if each point moves to the worst place on a fine grid within its reach. */
  private static double underAttack(ReluNetwork network, double[][] x, double[] y) {
    double sum = network.penalty(BETA);
    for (int k = 0; k < POINTS; k++) {
      double worst = 0;
      for (int attempt = 0; attempt <= ATTEMPTS; attempt++) {
        double[] moved = {x[k][0] + REACH * (2.0 * attempt / ATTEMPTS - 1), 1};
        worst = Math.max(worst, Math.abs(network.predict(moved) - y[k]));
      }
      sum += worst * worst / 2;
    }
    return sum;
  }

  /** The lowest objective at any step of gradient descent, from several random starts. */
  private static double descend(int width, double[][] x, double[] y, RandomGenerator random) {
    double[] lowest = {Double.POSITIVE_INFINITY};
    ReferenceTrainer.Objective objective =
        (_, _, at, gradient) -> {
          double value = objectiveAndGradient(x, y, at, gradient);
          lowest[0] = Math.min(lowest[0], value);
          return value;
        };
    try (ReferenceTrainer trainer =
        new ReferenceTrainer(3 * width, objective, _ -> RATE, new Sgd(BETA))) {
      for (int start = 0; start < STARTS; start++) {
        double[] weights = new double[3 * width];
        Arrays.setAll(weights, _ -> random.nextGaussian() / Math.sqrt(width));
        trainer.load(Float64Vector.of(weights));
        trainer.train(new TrainOrder(STEPS, 0, 0, 0, 1), () -> false);
      }
    }
    return lowest[0];
  }

  /** Each neuron has three weights. The gradient leaves the penalty to the weight decay. */
  private static double objectiveAndGradient(
      double[][] x, double[] y, Float64Vector at, Float64Vector gradient) {
    List<ReluNetwork.Neuron> neurons = new ArrayList<>();
    for (long i = 0; i < at.length(); i += 3) {
      neurons.add(new ReluNetwork.Neuron(new double[] {at.get(i), at.get(i + 1)}, at.get(i + 2)));
    }
    ReluNetwork network = new ReluNetwork(neurons);
    double[] sums = new double[3 * neurons.size()];
    for (int k = 0; k < POINTS; k++) {
      double error = network.predict(x[k]) - y[k];
      for (int j = 0; j < neurons.size(); j++) {
        double activation = ActivationPatterns.dot(x[k], neurons.get(j).input());
        if (activation > 0) {
          sums[3 * j] += error * neurons.get(j).output() * x[k][0];
          sums[3 * j + 1] += error * neurons.get(j).output() * x[k][1];
          sums[3 * j + 2] += error * activation;
        }
      }
    }
    gradient.copyFrom(Float64Vector.of(sums));
    return network.objective(x, y, BETA);
  }
}
