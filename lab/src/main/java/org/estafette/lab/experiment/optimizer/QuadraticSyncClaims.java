package org.estafette.lab.experiment.optimizer;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.schedule.WarmupCosine;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.IdealCluster;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.pace.QuadraticSync;

/**
 * A valley, ½(1 + s²)y², whose floor y = 0 gets flatter as s shrinks. Only noise moves the workers
 * along the floor.
 */
final class QuadraticSyncClaims implements OptimizerClaims {
  private static final int WORKERS = 8;
  private static final long STEPS = 3000;
  private static final int BASE = 4;
  private static final double PEAK = 0.05;

  /** The final sharpness of a run, and its number of rounds. */
  private record End(double sharpness, long rounds) {}

  @Override
  public List<Claim> measure(Effort effort) {
    End base = run(new LocalSteps.Fixed(BASE), effort.seed());
    End rule = run(new QuadraticSync(BASE, 2 * PEAK), effort.seed());
    return List.of(
        new Claim(
            "ends in a flatter minimum than rounds of 4 steps, with 60 % fewer exchanges",
            text(
                "sharpness %.2f after %d rounds against %.2f after %d",
                rule.sharpness, rule.rounds, base.sharpness, base.rounds),
            rule.sharpness < base.sharpness && rule.rounds <= 0.41 * base.rounds));
  }

  private static End run(LocalSteps schedule, long seed) {
    LearningRate rate = new WarmupCosine(STEPS, 0, PEAK, 0);
    ServerPlan plan =
        IdealCluster.plan(WORKERS, schedule, WORKERS * STEPS, ServerPlan.ScheduleScope.SHARD)
            .with(rate);
    Float64Vector x = Float64Vector.of(1.5, 0);
    ParameterServer server =
        ParameterServer.synchronous(plan, x, Rounds.averaging(x), RoundTerms.mean(WORKERS, 1));
    long key = CounterRandom.key(seed, 13);
    ReferenceTrainer.Objective valley =
        (shard, step, at, gradient) -> {
          double s = at.get(0);
          double y = at.get(1);
          gradient.set(0, s * y * y);
          gradient.set(
              1, (1 + s * s) * y + CounterRandom.gaussian(CounterRandom.key(key, shard), step));
          return (1 + s * s) * y * y / 2;
        };
    IdealCluster.run(
        server, WORKERS, () -> new ReferenceTrainer(2, valley, rate::at), server::finished);
    return new End(x.get(0) * x.get(0) + 1, server.version());
  }
}
