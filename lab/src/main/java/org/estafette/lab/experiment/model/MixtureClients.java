package org.estafette.lab.experiment.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.Curriculum;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.train.CurriculumBatches;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;

/**
 * FedAvg with plain SGD, for a perceptron on five classes of three Gaussian clusters each. Every
 * client takes part in every round, and is weighed by its rows.
 */
record MixtureClients(RowDataset data, int rounds, int steps, double rate, long seed) {
  static final Loss CROSS_ENTROPY = (model, _) -> model;
  static final int CLASSES = 5;

  private static final MlpConfig MODEL = MlpConfig.of(MlpConfig.Activation.RELU, 32, 64, CLASSES);
  private static final int BATCH = 32;
  static final int HELD_OUT = 4000;

  /** The accuracy is the mean over this many final rounds. */
  private static final int MEASURED = 5;

  /** That many training rows, divided among the clients. */
  static RowDataset rows(int rows, int clients, Partition partition, long seed) {
    return new MixtureTask(
            32, CLASSES, 3, 1.6, 0.55, rows, HELD_OUT, MixtureTask.Validation.HELD_OUT, seed)
        .dataset(clients, partition, seed);
  }

  /** The accuracy on held-out rows after training with that loss. */
  double accuracy(Loss loss) {
    return accuracy(loss, () -> data::fill);
  }

  /** The same with cross-entropy and that order. */
  double accuracy(Curriculum order) {
    return accuracy(
        CROSS_ENTROPY,
        () -> new CurriculumBatches(order, data, data::fill, s -> s, BATCH, rounds * steps, seed));
  }

  private double accuracy(Loss loss, Supplier<BatchSource> batches) {
    Device device = Devices.open("cpu");
    TrainerOptions options = TrainerOptions.of(new Sgd(0), LearningRate.constant(rate));
    Float32Vector x = Float32Vector.allocate(MODEL.layout().length());
    List<DeviceTrainer> clients = new ArrayList<>();
    try {
      for (int k = 0; k < data.shards(); k++) {
        Mlp model = new Mlp(device, MODEL, BATCH);
        model.initialize(x, seed);
        clients.add(new DeviceTrainer(device, loss.applyTo(model, device), data, BATCH, options));
        clients.getLast().trainOn(batches.get(), DataTransform.NONE, seed);
      }
      return train(clients, x);
    } finally {
      clients.forEach(DeviceTrainer::close);
    }
  }

  private double train(List<DeviceTrainer> clients, Float32Vector x) {
    Float32Vector delta = Float32Vector.allocate(x.length());
    double rows = IntStream.range(0, data.shards()).mapToLong(data::shardTokens).sum();
    double accuracy = 0;
    clients.forEach(client -> client.load(x));
    for (int round = 0; round < rounds; round++) {
      long done = (long) round * steps;
      for (int k = 0; k < clients.size(); k++) {
        clients.get(k).train(new TrainOrder(steps, k, done, (double) done, 1), () -> false);
        clients.get(k).pseudoGradient(delta);
        x.axpy(-data.shardTokens(k) / rows, delta);
      }
      clients.forEach(client -> client.load(x));
      if (round >= rounds - MEASURED) {
        accuracy += clients.getFirst().score(HELD_OUT / BATCH).accuracy() / MEASURED;
      }
    }
    return accuracy;
  }
}
