package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.search.Prior;
import org.estafette.algorithm.search.RandomSearch;
import org.estafette.algorithm.search.Tunability;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.OneWorker;

/**
 * Random search for the learning rates of SGD and Adam, on a perceptron and a mixture of Gaussians.
 * Both ranges span five decades, and both searches use the same random numbers.
 *
 * <p>The training set is small, because SGD wins only where Adam overfits. With 20,000 rows, Adam
 * leads at every budget.
 */
final class TunabilityClaims implements ModelClaims {
  private static final int TRIALS = 30;
  private static final int STEPS = 400;
  private static final int BATCH = 64;
  private static final int ROWS = 500;
  private static final int TEST_ROWS = 4000;
  private static final Prior SGD_RATE = Prior.logUniform(1e-4, 10);
  private static final Prior ADAM_RATE = Prior.logUniform(1e-5, 1);
  private static final MlpConfig NETWORK =
      new MlpConfig(List.of(32, 64, 5), MlpConfig.Activation.RELU, MlpConfig.Initialization.TORCH);

  private record Searches(Tunability adam, Tunability sgd) {}

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Searches> seeds = OverSeeds.measure(effort, TunabilityClaims::searches);
    return List.of(
        lead(
            seeds,
            true,
            "on "
                + ROWS
                + " rows, Adam leads with few trials, by the expected best test error of 2",
            t -> t.expectedBest(2)),
        lead(
            seeds,
            false,
            "SGD leads with many, by the best test error of " + TRIALS,
            Tunability::peak),
        lead(seeds, false, "and by late-weighted tunability", Tunability::late));
  }

  private static Claim lead(
      OverSeeds<Searches> seeds, boolean byAdam, String text, ToDoubleFunction<Tunability> error) {
    ToDoubleFunction<Searches> adam = s -> error.applyAsDouble(s.adam());
    ToDoubleFunction<Searches> sgd = s -> error.applyAsDouble(s.sgd());
    double gap = seeds.mean(sgd) - seeds.mean(adam);
    return new Claim(
        text,
        text("Adam %s, SGD %s", seeds.text(adam), seeds.text(sgd)),
        byAdam ? gap > 0 : gap < 0);
  }

  private static Searches searches(long seed) {
    RowDataset data =
        new MixtureTask(32, 5, 3, 1.6, 0.55, ROWS, TEST_ROWS, MixtureTask.Validation.HELD_OUT, seed)
            .dataset(1, Partition.named("iid", 1), seed);
    return new Searches(
        search(data, AdamW.withDefaults(0), ADAM_RATE, seed),
        search(data, new Sgd(0), SGD_RATE, seed));
  }

  private static Tunability search(
      RowDataset data, InnerOptimizer optimizer, Prior rate, long seed) {
    RandomSearch search = new RandomSearch(seed);
    double[] errors = new double[TRIALS];
    for (int trial = 0; trial < TRIALS; trial++) {
      errors[trial] = error(data, optimizer, search.value(trial, "inner.rate", rate), seed);
    }
    return new Tunability(errors);
  }

  /** The share of held-out rows that are misclassified; NaN if training diverged. */
  private static double error(RowDataset data, InnerOptimizer optimizer, double rate, long seed) {
    Device device = Devices.open("cpu");
    try (DeviceTrainer trainer =
        new OneWorker(optimizer, rate, BATCH, STEPS)
            .train(device, new Mlp(device, NETWORK, BATCH), data, seed)) {
      Score score = trainer.score(TEST_ROWS / BATCH);
      return Double.isFinite(score.loss()) ? 1 - score.accuracy() : Double.NaN;
    }
  }
}
