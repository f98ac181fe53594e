package org.estafette.lab.chaos;

import java.util.List;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.schedule.WarmupCosine;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;

/**
 * A linear regression by several workers, one of which computes garbage from some step on.
 * Consecutive seeds go through all numbers of workers, onsets and factors; the rest is drawn.
 *
 * @param workers including the bad one
 * @param factor on the bad worker's learning rate
 * @param adam whether the workers use AdamW, and not SGD
 * @param steps of a round
 * @param sharesSteps whether the workers share one shard, as in a run by epochs
 * @param badSpeed its speed; the others have about 1
 */
public record BadWorkerCase(
    long seed,
    int workers,
    Onset onset,
    double factor,
    boolean adam,
    int steps,
    boolean synchronous,
    boolean sharesSteps,
    int badSlot,
    double badSpeed) {
  public static final List<Integer> WORKERS = List.of(2, 3, 8);

  /** From a worker that does nothing to one whose numbers overflow. */
  public static final List<Double> FACTORS = List.of(0.0, 10.0, 1e3, 1e9, 1e300);

  static final int DIMENSION = 12;
  static final int BUDGET = 960;

  /** Standard deviations of the targets around the best model, and of a step's gradient. */
  private static final double NOISE = 1;

  private static final double GRADIENT_NOISE = 0.25;

  /** When the worker goes bad. */
  public enum Onset {
    START,
    MIDDLE,
    /** In the last round of all workers. */
    END
  }

  static BadWorkerCase of(long seed) {
    long key = CounterRandom.key(seed, 0xBAD);
    int cell = Math.floorMod(seed, cells());
    int onsets = Onset.values().length;
    int workers = WORKERS.get(cell / FACTORS.size() / onsets);
    return new BadWorkerCase(
        seed,
        workers,
        Onset.values()[cell / FACTORS.size() % onsets],
        FACTORS.get(cell % FACTORS.size()),
        CounterRandom.below(key, 0, 3) > 0,
        1 + (int) CounterRandom.below(key, 1, 4),
        CounterRandom.below(key, 2, 3) == 0,
        CounterRandom.below(key, 3, 2) == 0,
        (int) CounterRandom.below(key, 4, workers),
        Math.pow(4, 2 * CounterRandom.uniform(key, 5) - 1));
  }

  /** The number of seeds after which workers, onset and factor repeat. */
  static int cells() {
    return WORKERS.size() * Onset.values().length * FACTORS.size();
  }

  /** The position in the schedule from which the worker is bad. */
  double badFrom() {
    return switch (onset) {
      case START -> 0;
      case MIDDLE -> BUDGET / 2;
      case END -> BUDGET - workers * steps;
    };
  }

  private InnerOptimizer optimizer() {
    return adam ? AdamW.withDefaults(0) : new Sgd(0);
  }

  private LearningRate rate() {
    double peak = adam ? 0.03 : 0.05;
    return new WarmupCosine(BUDGET, 0.03 * BUDGET, peak, 0.1 * peak);
  }

  Server server(int present) {
    ServerPlan plan =
        new ServerPlan(
                1,
                ServerPlan.BY_STEPS,
                new StalenessPolicy.Constant(),
                0,
                new LocalSteps.Fixed(steps),
                GraceWindow.NONE,
                sharesSteps ? new ShardChoice.Shared() : new ShardChoice.Own(),
                new long[sharesSteps ? 1 : present],
                BUDGET,
                ServerPlan.ScheduleScope.RUN,
                seed)
            .with(rate(), optimizer().stepScale());
    FlatVector x = Float64Vector.zeros(DIMENSION);
    OuterOptimizer outer = new LinearOuter(new Rules.Sgd(1), DIMENSION, Precision.FLOAT64);
    return synchronous
        ? ParameterServer.synchronous(plan, x, outer, RoundTerms.mean(present, 5))
        : new ParameterServer(plan, x, outer);
  }

  LocalTrainer trainer(boolean bad) {
    LearningRate rate = rate();
    return new ReferenceTrainer(
        DIMENSION,
        (shard, step, x, gradient) -> {
          long key = CounterRandom.key(seed, shard, step);
          for (int j = 0; j < DIMENSION; j++) {
            double noise = Math.sqrt(12) * (CounterRandom.uniform(key, j) - 0.5);
            gradient.set(j, x.get(j) - 1 + GRADIENT_NOISE * noise);
          }
          return loss(x);
        },
        t -> rate.at(t) * (bad && t >= badFrom() ? factor : 1),
        optimizer());
  }

  /** The expected squared error, halved. The best model has all weights 1. */
  static double loss(FlatVector x) {
    double squared = NOISE * NOISE;
    for (int j = 0; j < DIMENSION; j++) {
      squared += (x.get(j) - 1) * (x.get(j) - 1);
    }
    return squared / 2;
  }
}
