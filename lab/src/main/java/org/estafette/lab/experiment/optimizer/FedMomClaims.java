package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.Sgd;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;

/** FedMom against FedAvg: rounds to a loss on clients whose data differ. */
final class FedMomClaims implements OptimizerClaims {
  private static final int CLIENTS = 20;
  private static final int LIMIT = 600;
  private static final double[] RATES = {0.03, 0.1};

  @Override
  public List<Claim> measure(Effort effort) {
    LogisticClients task = new LogisticClients(CLIENTS, 40, 0.3, effort.seed());
    double start = task.loss(Float64Vector.zeros(LogisticClients.WIDTH));
    double target = task.minLoss() + 0.1 * (start - task.minLoss());
    double fewest = Double.POSITIVE_INFINITY;
    List<String> seen = new ArrayList<>();
    for (double rate : RATES) {
      int plain = rounds(task, target, rate, new Rules.Sgd(1), effort.seed());
      int momentum = rounds(task, target, rate, new Rules.Nesterov(1, 0.9), effort.seed());
      fewest = Math.min(fewest, (double) plain / momentum);
      String over = plain == LIMIT ? "> " : "";
      seen.add(text("%s%d against %d rounds at client rate %s", over, plain, momentum, rate));
    }
    return List.of(
        new Claim("needs 3 times fewer rounds than FedAvg", String.join(", ", seen), fewest >= 3));
  }

  private static int rounds(
      LogisticClients task, double target, double rate, OuterRule rule, long seed) {
    Float64Vector x = Float64Vector.zeros(LogisticClients.WIDTH);
    LinearOuter server = new LinearOuter(rule, x.length(), x.precision());
    Rounds run = new Rounds(x, Rounds.workers(CLIENTS, x, task, new Sgd(0), rate), server);
    for (int round = 1; round <= LIMIT; round++) {
      run.round(5, 5, CounterRandom.key(seed, 4, round));
      if (task.loss(x) <= target) {
        return round;
      }
    }
    return LIMIT;
  }
}
