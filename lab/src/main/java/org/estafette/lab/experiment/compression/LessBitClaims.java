package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.LockStep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.LessBit;
import org.estafette.simulation.MessageLoss;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;

/** LessBit on a ring of eight workers with different quadratics of 40 parameters. */
final class LessBitClaims implements CompressionClaims {
  /** Rounds after which a run is abandoned. */
  private static final int LIMIT = 4000;

  private static final int WORKERS = 8;
  private static final int DIMENSION = 40;
  private static final double RATE = 0.3;

  /** Each with a θ that suits it. */
  @Override
  public List<Claim> measure(Effort effort) {
    Ring ring = new Ring(effort.seed());
    double uncompressed = ring.rounds(1, 0.8);
    double quarters = ring.rounds(4, 0.3) / 4.0;
    return List.of(
        new Claim(
            "neighbours that send a quarter of the parameters at a time reach the same optimum with"
                + " 1.5 times fewer numbers",
            text("%.2f", uncompressed / quarters),
            uncompressed < LIMIT && uncompressed >= 1.5 * quarters));
  }

  private static final class Ring {
    private final double[][] curvature = new double[WORKERS][DIMENSION];
    private final double[][] slope = new double[WORKERS][DIMENSION];
    private final double[] optimum = new double[DIMENSION];

    Ring(long seed) {
      for (int i = 0; i < DIMENSION; i++) {
        double a = 0;
        double b = 0;
        for (int k = 0; k < WORKERS; k++) {
          long key = CounterRandom.key(seed, k);
          curvature[k][i] = 0.5 + CounterRandom.uniform(key, i);
          slope[k][i] = CounterRandom.gaussian(key, DIMENSION + i);
          a += curvature[k][i];
          b += slope[k][i];
        }
        optimum[i] = b / a;
      }
    }

    /**
     * Rounds until every worker is within 1e-6 of the global optimum; LIMIT if they do not get
     * there.
     *
     * @param parts exchanges in which every parameter is sent once
     * @param theta how fast neighbours are drawn together
     */
    int rounds(int parts, double theta) {
      GraphView ring =
          GraphView.gossip(
              Topologies.named("ring", WORKERS, TopologyOptions.defaults()),
              MixingMatrix::metropolisHastings);
      try (LockStep run =
          new LockStep(
              IntStream.range(0, WORKERS)
                  .mapToObj(k -> new LessBit(DIMENSION, Precision.FLOAT64, parts, theta, false))
                  .toList(),
              ring,
              PeerPlan.Pace.SYNCHRONOUS,
              this::step,
              MessageLoss.NONE,
              Float64Vector.zeros(DIMENSION))) {
        for (int round = 1; round < LIMIT; round++) {
          run.round();
          if (arrived(run)) {
            return round;
          }
        }
        return LIMIT;
      }
    }

    private double step(int worker, long round, FlatVector at, FlatVector delta) {
      for (int i = 0; i < DIMENSION; i++) {
        delta.set(i, RATE * (curvature[worker][i] * at.get(i) - slope[worker][i]));
      }
      return RATE;
    }

    private boolean arrived(LockStep run) {
      for (int k = 0; k < WORKERS; k++) {
        for (int i = 0; i < DIMENSION; i++) {
          if (!(Math.abs(run.parameters(k).get(i) - optimum[i]) < 1e-6)) {
            return false;
          }
        }
      }
      return true;
    }
  }
}
