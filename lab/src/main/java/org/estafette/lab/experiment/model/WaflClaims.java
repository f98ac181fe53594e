package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.List;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.memory.Float32Vector;
import org.estafette.methods.data.WarpedTask;
import org.estafette.methods.transform.Wafl;

/**
 * WAFL at γ = 2 against FedAvg: a logistic regression, and eight clients with different mixtures of
 * classes. The attack moves each held-out row by up to ε in length, by projected gradient ascent.
 *
 * <p>The classes of the mixture task are round, so the robust boundary is also the accurate one,
 * and only the loss pays for robustness. In the warped task, short features tell the classes apart
 * too, and giving them up costs accuracy.
 */
final class WaflClaims implements ModelClaims {
  private static final double GAMMA = 2;
  private static final int CLIENTS = 8;
  private static final int ROUNDS = 40;
  private static final int STEPS = 10;
  private static final int BATCH = 64;
  private static final int WIDTH = 32;
  private static final int HELD_OUT = 4000;
  private static final int ATTACK_STEPS = 10;
  private static final Partition PARTITION = new Partition.BalancedDirichlet(1);

  /** A model's scores at ε = 0, 0.3 and 1. */
  private record Scores(Score clean, Score weak, Score strong) {}

  private record Pair(Scores wafl, Scores plain) {}

  @Override
  public List<Claim> measure(Effort effort) {
    OverSeeds<Pair> mixture =
        OverSeeds.measure(
            effort,
            seed ->
                pair(MixtureTask.localMethods(1, seed).dataset(CLIENTS, PARTITION, seed), 5, seed));
    OverSeeds<Pair> warped =
        OverSeeds.measure(
            effort,
            seed -> pair(new WarpedTask(20_000, seed).dataset(CLIENTS, PARTITION, seed), 2, seed));
    return List.of(
        flips("loss on the mixture task", mixture, Score::loss, -1),
        flips("accuracy on the warped task", warped, Score::accuracy, 1));
  }

  /**
   * @param sign 1 if more of the figure is better, and −1 if less is
   */
  private static Claim flips(
      String what, OverSeeds<Pair> runs, ToDoubleFunction<Score> figure, int sign) {
    ToDoubleFunction<Pair> clean = p -> lead(figure, p.wafl().clean(), p.plain().clean());
    ToDoubleFunction<Pair> weak = p -> lead(figure, p.wafl().weak(), p.plain().weak());
    ToDoubleFunction<Pair> strong = p -> lead(figure, p.wafl().strong(), p.plain().strong());
    return new Claim(
        what + ": behind FedAvg on clean data, and ahead under an attack of ε = 1",
        text(
            "WAFL less FedAvg: %s clean, %s at ε = 0.3, %s at ε = 1",
            runs.text(clean), runs.text(weak), runs.text(strong)),
        sign * runs.mean(clean) < 0 && sign * runs.mean(strong) > 0);
  }

  private static double lead(ToDoubleFunction<Score> figure, Score wafl, Score plain) {
    return figure.applyAsDouble(wafl) - figure.applyAsDouble(plain);
  }

  private static Pair pair(Dataset data, int classes, long seed) {
    Device device = Devices.open("cpu");
    MlpConfig linear = MlpConfig.of(MlpConfig.Activation.RELU, WIDTH, classes);
    Wafl wafl = new Wafl(GAMMA, 10, 10, Wafl.TOLERANCE);
    return new Pair(
        scores(device, linear, data, train(device, linear, data, wafl, seed)),
        scores(device, linear, data, train(device, linear, data, DataTransform.NONE, seed)));
  }

  /** FedAvg from zero; the clients have equally many rows. */
  private static Float32Vector train(
      Device device, MlpConfig config, Dataset data, DataTransform transform, long seed) {
    long length = config.layout().length();
    Float32Vector x = Float32Vector.allocate(length);
    Float32Vector delta = Float32Vector.allocate(length);
    Float32Vector sum = Float32Vector.allocate(length);
    TrainerOptions options = TrainerOptions.of(new Sgd(0), LearningRate.constant(0.2));
    try (DeviceTrainer trainer =
        new DeviceTrainer(device, new Mlp(device, config, BATCH), data, BATCH, options)) {
      trainer.trainOn(data::fill, transform, seed);
      for (long round = 0; round < ROUNDS; round++) {
        sum.fill(0);
        for (int client = 0; client < CLIENTS; client++) {
          trainer.load(x);
          trainer.train(new TrainOrder(STEPS, client, round * STEPS, 0, 1), () -> false);
          trainer.pseudoGradient(delta);
          sum.axpy(1, delta);
        }
        x.axpy(-1.0 / CLIENTS, sum);
      }
    }
    return x;
  }

  private static Scores scores(Device device, MlpConfig config, Dataset data, Float32Vector x) {
    Mlp model = new Mlp(device, config, HELD_OUT);
    try (DeviceValidator validator = new DeviceValidator(device, model, data, HELD_OUT)) {
      validator.load(x);
      DeviceVector at = validator.parameters();
      return new Scores(
          validator.score(1), attacked(model, at, data, 0.3), attacked(model, at, data, 1));
    }
  }

  private static Score attacked(Mlp model, DeviceVector parameters, Dataset data, double epsilon) {
    Batch.Rows rows = (Batch.Rows) data.newBatch(HELD_OUT);
    data.fillValidation(rows, 0);
    float[] x = rows.features();
    float[] clean = x.clone();
    float[] gradient = new float[x.length];
    float[] delta = new float[x.length];
    for (int step = 0; step < ATTACK_STEPS; step++) {
      model.inputGradient(rows, parameters, gradient);
      for (int from = 0; from < x.length; from += WIDTH) {
        double rate = epsilon / 4 / Math.max(length(gradient, from), Float.MIN_NORMAL);
        for (int i = from; i < from + WIDTH; i++) {
          delta[i] += (float) (rate * gradient[i]);
        }
        float excess = (float) Math.max(length(delta, from) / epsilon, 1);
        for (int i = from; i < from + WIDTH; i++) {
          delta[i] /= excess;
          x[i] = clean[i] + delta[i];
        }
      }
    }
    return model.score(rows, parameters);
  }

  private static double length(float[] rows, int from) {
    double squares = 0;
    for (int i = from; i < from + WIDTH; i++) {
      squares += (double) rows[i] * rows[i];
    }
    return Math.sqrt(squares);
  }
}
