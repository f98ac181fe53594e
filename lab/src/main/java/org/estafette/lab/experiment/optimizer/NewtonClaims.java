package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.methods.train.LocalNewton;
import org.estafette.methods.train.LocalNewton.Search;

/** Second-order clients against FedAvg, with 20 gradients per client and round. */
final class NewtonClaims implements OptimizerClaims {
  private static final int CLIENTS = 8;
  private static final int ROUNDS = 15;
  private static final int GRADIENTS = 20;

  @Override
  public List<Claim> measure(Effort effort) {
    List<Claim> claims = new ArrayList<>();
    for (double difference : new double[] {0, 1}) {
      LogisticClients task = new LogisticClients(CLIENTS, 60, difference, effort.seed());
      double minLoss = task.minLoss();
      double average = Double.POSITIVE_INFINITY;
      for (int k = -4; k <= 4; k++) {
        average = Math.min(average, excess(task, minLoss, new Sgd(0), Math.pow(2, k)));
      }
      double plain = excess(task, minLoss, newton(false, Search.NONE), 1);
      double searched = excess(task, minLoss, newton(false, Search.GLOBAL), 1);
      double giant = excess(task, minLoss, newton(true, Search.NONE), 1);
      double giantSearched = excess(task, minLoss, newton(true, Search.GLOBAL), 1);
      String data = difference == 0 ? "like data" : "different data";
      claims.add(
          new Claim(
              data + ": a global search never hurts",
              text(
                  "excess loss LocalNewton %.1e, searched %.1e; GIANT %.1e, searched %.1e",
                  plain, searched, giant, giantSearched),
              !(searched > plain * 1.01) && !(giantSearched > giant * 1.01 + 1e-12)));
      claims.add(
          new Claim(
              data + ": at equal work FedAvg beats LocalNewton, searched or not",
              text("excess loss %.1e against %.1e and %.1e", average, searched, plain),
              average < searched && !(average >= plain)));
    }
    return claims;
  }

  private static LocalNewton newton(boolean giant, Search search) {
    return new LocalNewton(giant, search, 9, 1e-3, LocalNewton.defaultGrid());
  }

  private static double excess(
      LogisticClients task, double minLoss, InnerOptimizer inner, double rate) {
    int n = LogisticClients.WIDTH;
    Float64Vector x = Float64Vector.zeros(n);
    OuterOptimizer mean = Rounds.averaging(x);
    OuterOptimizer outer =
        inner instanceof LocalNewton newton
            ? newton
                .server(n, Precision.FLOAT64)
                .<OuterOptimizer>map(phases -> new PhasedOuter(phases, mean))
                .orElse(mean)
            : mean;
    return new Rounds(x, Rounds.workers(CLIENTS, x, task, inner, rate), outer)
        .rounds(ROUNDS, GRADIENTS, 1, () -> task.loss(x) - minLoss);
  }
}
