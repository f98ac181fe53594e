package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.LockStep;
import org.estafette.memory.FlatVector;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;

/**
 * {@link DecayingGossip} on a ring of five, with f = (x² − 1)²/4 + y²/2. It has a saddle at the
 * origin and minima at x = ±1. Workers start at random places on the line x = 0, from which the
 * gradient leads into the saddle.
 */
final class SaddlePointClaims implements ModelClaims {
  private static final int WORKERS = 5;

  /** Independent runs; each has two coordinates of the workers' vectors. */
  private static final int RUNS = 200;

  private static final int STEPS = 3000;

  /** A run has arrived at a point if all its workers are this close to it. */
  private static final double NEAR = 0.05;

  /** The shares of the runs that end at the saddle and at either minimum. */
  private record Ends(double saddle, double left, double right) {}

  @Override
  public List<Claim> measure(Effort effort) {
    List<Claim> claims = new ArrayList<>();
    OverSeeds<Ends> exact = OverSeeds.measure(effort, seed -> run(0, seed));
    claims.add(
        new Claim(
            "without noise, every run ends in the saddle",
            text("a share of %s", exact.text(Ends::saddle)),
            exact.mean(Ends::saddle) == 1));
    for (double noise : new double[] {0.01, 0.1}) {
      OverSeeds<Ends> noisy = OverSeeds.measure(effort, seed -> run(noise, seed));
      double left = noisy.mean(Ends::left);
      double right = noisy.mean(Ends::right);
      claims.add(
          new Claim(
              "with gradient noise of "
                  + noise
                  + ", 99 % of the runs reach a minimum, at least 40 % each",
              text(
                  "shares of %s left and %s right",
                  noisy.text(Ends::left), noisy.text(Ends::right)),
              left + right >= 0.99 && Math.min(left, right) >= 0.4));
    }
    return claims;
  }

  private static Ends run(double noise, long seed) {
    RandomGenerator random =
        CounterRandom.stream(CounterRandom.key(CounterRandom.key("saddle"), seed));
    double[][] points = new double[WORKERS][2 * RUNS];
    for (double[] point : points) {
      for (int run = 0; run < RUNS; run++) {
        point[2 * run + 1] = 2 * random.nextDouble();
      }
    }
    try (LockStep workers =
        DecayingGossip.start(
            Topologies.named("ring", WORKERS, TopologyOptions.defaults()),
            points,
            k -> 0.5 / Math.pow((double) k, 0.7),
            k -> 0.3 / Math.pow((double) k, 0.2),
            (_, _, at, into) -> {
              for (int i = 0; i < 2 * RUNS; i++) {
                double value = at.get(i);
                double slope = i % 2 == 0 ? value * (value * value - 1) : value;
                into.set(i, noise == 0 ? slope : slope + noise * random.nextGaussian());
              }
            })) {
      workers.rounds(STEPS);
      return new Ends(shareAt(workers, 0), shareAt(workers, -1), shareAt(workers, 1));
    }
  }

  /** The share of the runs that have arrived at (x, 0). */
  private static double shareAt(LockStep workers, double x) {
    int arrived = 0;
    for (long run = 0; run < RUNS; run++) {
      boolean all = true;
      for (int n = 0; n < WORKERS; n++) {
        FlatVector at = workers.parameters(n);
        all &= Math.hypot(at.get(2 * run) - x, at.get(2 * run + 1)) < NEAR;
      }
      arrived += all ? 1 : 0;
    }
    return (double) arrived / RUNS;
  }
}
