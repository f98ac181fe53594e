package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.lab.experiment.DiagonalQuadratics;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rates;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.train.Savic;

/** Local SGD with a global scaling, a local one and none, each at its best rate. */
final class SavicClaims implements OptimizerClaims {
  private static final int WORKERS = 4;
  private static final int ROUNDS = 60;

  @Override
  public List<Claim> measure(Effort effort) {
    DiagonalQuadratics task = DiagonalQuadratics.draw(WORKERS, 20, 1e3, 0.1, effort.seed());
    double plain = best(task, new Sgd(0), false);
    List<Claim> claims = new ArrayList<>();
    for (Savic.Family family : List.of(Savic.Family.ADAM, Savic.Family.OASIS)) {
      double local = best(task, savic(family, false), false);
      double global = best(task, savic(family, true), true);
      claims.add(
          new Claim(
              text(
                  "%s: global scaling gets 5 times closer to the optimum than local scaling, and"
                      + " local scaling 5 times closer than none",
                  family.name().toLowerCase(Locale.ROOT)),
              text("excess loss %.1e, %.1e, %.1e", global, local, plain),
              5 * global <= local && 5 * local <= plain));
    }
    return claims;
  }

  private static Savic savic(Savic.Family family, boolean global) {
    long key = CounterRandom.key("signs");
    return new Savic(
        family,
        0.99,
        1e-8,
        0,
        1,
        global,
        (shard, batch, i) -> CounterRandom.bits(CounterRandom.key(key, batch), i) < 0 ? -1 : 1);
  }

  private static double best(DiagonalQuadratics task, InnerOptimizer inner, boolean global) {
    return Rates.lowest(
        Rates.powers(-20, 2),
        rate -> {
          Float64Vector x = Float64Vector.zeros(task.dimension());
          OuterOptimizer mean = Rounds.averaging(x);
          OuterOptimizer outer =
              global
                  ? new PhasedOuter(((Savic) inner).server(task.dimension(), x.precision()), mean)
                  : mean;
          return new Rounds(x, Rounds.workers(WORKERS, x, task, inner, rate), outer)
              .rounds(ROUNDS, 5, 1, () -> task.excess(x));
        });
  }
}
