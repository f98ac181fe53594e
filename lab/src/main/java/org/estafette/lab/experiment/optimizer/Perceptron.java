package org.estafette.lab.experiment.optimizer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.OneWorker;

/** One worker that trains a multilayer perceptron on a mixture of Gaussians, in float32. */
final class Perceptron {
  private final Device device = Devices.open("cpu");
  private final RowDataset data;
  private final MlpConfig config;
  private final int batch;
  private final long seed;

  /**
   * @param clusters of each of the five classes
   * @param rows to train on
   * @param hidden hidden layers
   */
  Perceptron(int clusters, int rows, int hidden, int width, int batch, long seed) {
    this.data =
        new MixtureTask(
                32, 5, clusters, 1.6, 0.55, rows, 4000, MixtureTask.Validation.HELD_OUT, seed)
            .dataset(1, Partition.named("iid", 1), seed);
    List<Integer> widths = new ArrayList<>(List.of(32));
    widths.addAll(Collections.nCopies(hidden, width));
    widths.add(5);
    this.config = MlpConfig.of(MlpConfig.Activation.TANH, widths.toArray(Integer[]::new));
    this.batch = batch;
    this.seed = seed;
  }

  /** Loss and accuracy on held-out rows after that many steps at a constant rate. */
  Score train(InnerOptimizer optimizer, double rate, int steps) {
    try (DeviceTrainer trainer =
        new OneWorker(optimizer, rate, batch, steps)
            .train(device, new Mlp(device, config, batch), data, seed)) {
      return trainer.score(4000 / batch);
    }
  }

  /** The score with the lowest loss over several learning rates. */
  Score best(InnerOptimizer optimizer, int steps, double... rates) {
    Score best = new Score(Double.POSITIVE_INFINITY, 0);
    for (double rate : rates) {
      Score score = train(optimizer, rate, steps);
      best = score.loss() < best.loss() ? score : best;
    }
    return best;
  }
}
