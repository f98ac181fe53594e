package org.estafette.lab.experiment.compression;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/**
 * A teacher-student task: workers learn to imitate a random network, a perceptron of 6,288
 * parameters, in float32. Labels are drawn from the random network's probabilities.
 */
final class RandomNetwork implements AutoCloseable {
  private static final int INPUTS = 32;
  private static final int HIDDEN = 128;
  private static final int CLASSES = 16;
  private static final int BATCH = 32;
  private static final int ROWS = 1 << 17;
  private static final int VALIDATION = 1 << 13;

  /** Scale of the teacher's weights relative to the usual initialization. */
  private static final float SHARPNESS = 2;

  private static final MlpConfig CONFIG =
      MlpConfig.of(MlpConfig.Activation.TANH, INPUTS, HIDDEN, CLASSES);

  private final Device device = Devices.open("cpu");
  private final Float32Vector start = Float32Vector.allocate(layout().length());
  private final Float32Vector truth = Float32Vector.allocate(layout().length());
  private final RowDataset data;
  private final DeviceTrainer scorer;
  private final double teacherLoss;

  /** The partition assigns rows to workers by their labels. */
  RandomNetwork(int workers, Partition partition, long seed) {
    try (Mlp model = new Mlp(device, CONFIG, BATCH)) {
      model.initialize(start, CounterRandom.key(seed, 1));
      model.initialize(truth, CounterRandom.key(seed, 2));
    }
    truth.scale(SHARPNESS);
    this.data =
        RowDataset.of(
            rows(ROWS, CounterRandom.key(seed, 3)),
            rows(VALIDATION, CounterRandom.key(seed, 4)),
            VALIDATION,
            workers,
            partition,
            seed,
            seed);
    this.scorer =
        new DeviceTrainer(
            device,
            new Mlp(device, CONFIG, 256),
            data,
            256,
            TrainerOptions.of(new Sgd(0), LearningRate.constant(0)));
    this.teacherLoss = loss(truth);
  }

  static Layout layout() {
    return CONFIG.layout();
  }

  private RowTable rows(int count, long key) {
    float[] features = new float[count * INPUTS];
    int[] labels = new int[count];
    float[] weights = new float[Math.toIntExact(truth.length())];
    for (int i = 0; i < weights.length; i++) {
      weights[i] = (float) truth.get(i);
    }
    int w1 = (int) layout().get("layers.0.weight").offset();
    int w2 = (int) layout().get("layers.1.weight").offset();
    double[] hidden = new double[HIDDEN];
    double[] upTo = new double[CLASSES];
    for (int row = 0; row < count; row++) {
      int at = row * INPUTS;
      for (int i = 0; i < INPUTS; i++) {
        features[at + i] = (float) CounterRandom.gaussian(key, at + i);
      }
      for (int h = 0; h < HIDDEN; h++) {
        hidden[h] = Math.tanh(dot(weights, w1 + h * INPUTS, features, at));
      }
      double sum = 0;
      for (int c = 0; c < CLASSES; c++) {
        double logit = 0;
        for (int h = 0; h < HIDDEN; h++) {
          logit += weights[w2 + c * HIDDEN + h] * hidden[h];
        }
        sum += Math.exp(logit);
        upTo[c] = sum;
      }
      double drawn = sum * CounterRandom.uniform(CounterRandom.key(key, row), 0);
      while (labels[row] < CLASSES - 1 && upTo[labels[row]] <= drawn) {
        labels[row]++;
      }
    }
    return new RowTable(INPUTS, features, labels, labels);
  }

  private static double dot(float[] a, int atA, float[] b, int atB) {
    float sum = 0;
    for (int i = 0; i < INPUTS; i++) {
      sum += a[atA + i] * b[atB + i];
    }
    return sum;
  }

  /** The parameters that all workers begin with; a copy. */
  Float32Vector start() {
    Float32Vector copy = Float32Vector.allocate(start.length());
    copy.copyFrom(start);
    return copy;
  }

  /** New workers, each with an optimizer of its own. */
  List<DeviceTrainer> workers(InnerOptimizer optimizer, double rate) {
    List<DeviceTrainer> workers = new ArrayList<>();
    for (int k = 0; k < data.shards(); k++) {
      TrainerOptions options = TrainerOptions.of(optimizer, LearningRate.constant(rate));
      workers.add(new DeviceTrainer(device, new Mlp(device, CONFIG, BATCH), data, BATCH, options));
    }
    return workers;
  }

  /** The excess loss over the teacher network, in thousandths of a nat. */
  double excess(FlatVector x) {
    return 1000 * (loss(x) - teacherLoss);
  }

  private double loss(FlatVector x) {
    scorer.load(x);
    return scorer.validate(Long.MAX_VALUE);
  }

  @Override
  public void close() {
    scorer.close();
    device.close();
  }
}
