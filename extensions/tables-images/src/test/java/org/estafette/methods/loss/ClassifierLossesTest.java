package org.estafette.methods.loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.image.ConvNet;
import org.estafette.algorithm.image.ConvNetConfig;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Classifier;
import org.estafette.algorithm.model.GradientCheck;
import org.estafette.algorithm.model.Logistic;
import org.estafette.algorithm.model.Logits;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Noisy Softmax and FedBR on all three classifiers. */
final class ClassifierLossesTest {
  private static final int ROWS = 6;
  private static final Loss PLAIN = (model, _) -> model;

  private final Device device = Devices.open("cpu");

  /** The convolutional network takes four images at a time, so a batch has two parts. */
  enum Kind {
    MLP(7, 3),
    LINEAR(7, 3),
    LOGISTIC(7, 2),
    CONVNET(32 * 32, 3);

    final int width;
    final int classes;

    Kind(int width, int classes) {
      this.width = width;
      this.classes = classes;
    }
  }

  private Classifier model(Kind kind) {
    return switch (kind) {
      case MLP -> new Mlp(device, MlpConfig.of(MlpConfig.Activation.TANH, 7, 6, 5, 3), ROWS);
      case LINEAR -> new Mlp(device, MlpConfig.of(MlpConfig.Activation.TANH, 7, 3), ROWS);
      case LOGISTIC -> new Logistic(device, 7, 0.1, ROWS);
      case CONVNET ->
          new ConvNet(device, new ConvNetConfig(new ImageForm(32, 32, 1), List.of(16), 2, 3), ROWS);
    };
  }

  private static RowDataset data(Kind kind) {
    Random random = new Random(1);
    float[] features = new float[40 * kind.width];
    int[] labels = new int[40];
    Arrays.setAll(labels, i -> i % kind.classes);
    for (int i = 0; i < features.length; i++) {
      int row = i / kind.width;
      features[i] =
          (float) (random.nextGaussian() * (i % (2 + row % 5) == 0 ? 2 : 0.2) + labels[row] - 1);
    }
    RowTable table = new RowTable(kind.width, features, labels, labels);
    return RowDataset.of(table, table, 40, 2, new Partition.Iid(), 1, 1);
  }

  private static Batch.Rows batch(Kind kind) {
    Batch.Rows batch = Batch.Rows.of(ROWS, kind.width);
    data(kind).fill(batch, 0, 0);
    return batch;
  }

  private static Loss fedBr(Kind kind, double lambda, double mu, double tauNegative, double rate) {
    return FedBr.of(new FedBr.Options(lambda, mu, 2, tauNegative, 4, 3, 16, rate), data(kind), 1);
  }

  /** Vectors stay in fields, because a device sees only their addresses. */
  private Float32Vector x = Float32Vector.allocate(1);

  private Float32Vector g = Float32Vector.allocate(1);

  private void randomize(Model model, long seed) {
    x = Float32Vector.allocate(model.layout().length());
    g = Float32Vector.allocate(x.length());
    Random random = new Random(seed);
    model
        .layout()
        .tensors()
        .forEach(tensor -> {
          for (long i = 0; i < tensor.size(); i++) {
            x.set(tensor.offset() + i, 0.5 * random.nextGaussian());
          }
        });
  }

  private static DeviceVector on(Float32Vector vector) {
    return new DeviceVector(vector.address(), vector.length());
  }

  /** The pseudo-gradient of a round that begins at that step, from the same parameters. */
  private double[] round(Kind kind, Loss loss, long... firstSteps) {
    Model model = loss.applyTo(model(kind), device);
    randomize(model, 2);
    TrainerOptions options = TrainerOptions.of(new Sgd(0), LearningRate.constant(0.1));
    try (DeviceTrainer trainer = new DeviceTrainer(device, model, data(kind), ROWS, options)) {
      for (long first : firstSteps) {
        trainer.load(x);
        trainer.train(new TrainOrder(3, 1, first, 0, 1), () -> false);
        trainer.pseudoGradient(g);
        x.scale(first == firstSteps[firstSteps.length - 1] ? 1 : 2);
      }
    }
    double[] delta = new double[(int) g.length()];
    Arrays.setAll(delta, g::get);
    return delta;
  }

  @ParameterizedTest
  @EnumSource
  void withoutTheirTermsBothShouldTrainExactlyAsCrossEntropyDoes(Kind kind) {
    double[] plain = round(kind, PLAIN, 0);
    assertThat(round(kind, NoisySoftmax.of(0, 1), 0)).isEqualTo(plain);
    assertThat(round(kind, fedBr(kind, 0, 0, 2, 0.1), 0)).isEqualTo(plain);
    assertThat(round(kind, NoisySoftmax.of(0.3, 1), 0)).isNotEqualTo(plain);
    assertThat(round(kind, fedBr(kind, 1, 0, 2, 0.1), 0)).isNotEqualTo(plain);
  }

  @ParameterizedTest
  @EnumSource
  void validationShouldBeTheModelsOwn(Kind kind) {
    for (Loss loss : List.of(NoisySoftmax.of(1, 1), fedBr(kind, 1, 1, 2, 0.1))) {
      try (Model plain = model(kind);
          Model model = loss.applyTo(model(kind), device)) {
        randomize(plain, 3);
        assertThat(model.score(batch(kind), on(x))).isEqualTo(plain.score(batch(kind), on(x)));
        assertThat(model.loss(batch(kind), on(x))).isGreaterThan(plain.loss(batch(kind), on(x)));
      }
    }
  }

  @Test
  void theNoiseShouldFollowTheSeedAndThePlaceInTheData() {
    Loss loss = NoisySoftmax.of(0.5, 1);
    assertThat(round(Kind.MLP, loss, 0))
        .isEqualTo(round(Kind.MLP, NoisySoftmax.of(0.5, 1), 0))
        .isNotEqualTo(round(Kind.MLP, NoisySoftmax.of(0.5, 2), 0));
    try (LossModel model = (LossModel) loss.applyTo(model(Kind.MLP), device)) {
      randomize(model, 3);
      double[] losses = new double[3];
      for (int i = 0; i < 3; i++) {
        model.beginBatch(0, i % 2);
        losses[i] = model.loss(batch(Kind.MLP), on(x));
      }
      assertThat(losses[0]).isEqualTo(losses[2]).isNotEqualTo(losses[1]);
    }
  }

  /**
   * No gradient flows through the noise, so the differences are taken with the noise held fixed.
   */
  @ParameterizedTest
  @EnumSource
  void theGradientOfNoisySoftmaxShouldMatchDifferences(Kind kind) {
    Batch.Rows batch = batch(kind);
    Classifier plain = model(kind);
    int width = plain.featureWidth();
    int classes = plain.classes();
    Model noisy = new NoisySoftmax(model(kind), device, 0.4, (_, _, row) -> row - 2.5);
    Model frozen =
        new LossModel(noisy) {
          private final double[] noise = new double[ROWS];

          @Override
          public double lossAndGradient(Batch rows, DeviceVector at, DeviceVector gradient) {
            float[] w = new float[classes * width];
            float[] h = new float[ROWS * width];
            plain.classWeights(at, w);
            plain.read(
                batch,
                at,
                (from, count, features, _) -> {
                  device.download(features, h, count * width);
                  for (int r = 0; r < count; r++) {
                    int y = batch.labels()[from + r];
                    double norms = Math.sqrt(dot(w, y, w, y, width) * dot(h, r, h, r, width));
                    double cosine = dot(w, y, h, r, width) / norms;
                    noise[from + r] = 0.4 * norms * (1 - cosine) * Math.abs(from + r - 2.5);
                  }
                });
            return noisy.lossAndGradient(rows, at, gradient);
          }

          @Override
          public double loss(Batch rows, DeviceVector at) {
            float[] z = new float[ROWS * classes];
            double[] sum = {0};
            plain.read(
                batch,
                at,
                (from, count, _, logits) -> {
                  device.download(logits, z, count * classes);
                  for (int r = 0; r < count; r++) {
                    int y = batch.labels()[from + r];
                    z[r * classes + y] -= (float) noise[from + r];
                    sum[0] += Logits.crossEntropy(z, r * classes, classes, y);
                  }
                });
            return sum[0] / ROWS + plain.penalty(at);
          }
        };
    try (plain) {
      new GradientCheck(device, new Random(4)).check(frozen, batch, 0.5);
    }
  }

  private static double dot(float[] a, int rowOfA, float[] b, int rowOfB, int width) {
    double sum = 0;
    for (int i = 0; i < width; i++) {
      sum += (double) a[rowOfA * width + i] * b[rowOfB * width + i];
    }
    return sum;
  }

  @ParameterizedTest
  @EnumSource
  void theGradientOfFedBrShouldMatchDifferences(Kind kind) {
    LossModel model = (LossModel) fedBr(kind, 0.7, 3, 1.5, 0.1).applyTo(model(kind), device);
    randomize(model, 5);
    model.beginRound(on(x));
    model.beginBatch(0, 7);
    new GradientCheck(device, new Random(6)).check(model, batch(kind), 0.5);
  }

  @ParameterizedTest
  @EnumSource(names = {"MLP", "CONVNET"})
  void thePositiveCosineShouldBeOneAtTheStartOfARoundOnly(Kind kind) {
    try (LossModel model = (LossModel) fedBr(kind, 0, 1, 0, 0).applyTo(model(kind), device)) {
      double ofCosineOne = Math.log1p(Math.exp(-2));
      randomize(model, 7);
      model.beginRound(on(x));
      assertThat(extra(model, kind)).isCloseTo(ofCosineOne, within(1e-6));
      randomize(model, 8);
      assertThat(extra(model, kind)).isGreaterThan(ofCosineOne + 1e-3);
    }
  }

  private double extra(Model model, Kind kind) {
    return model.loss(batch(kind), on(x)) - model.score(batch(kind), on(x)).loss();
  }

  @Test
  void theTrainerShouldTellFedBrWhereEachRoundStarts() {
    Loss loss = fedBr(Kind.MLP, 1, 1, 2, 0);
    Loss untold =
        (model, on) ->
            new LossModel(loss.applyTo(model, on)) {
              @Override
              public double lossAndGradient(Batch batch, DeviceVector at, DeviceVector gradient) {
                return model().lossAndGradient(batch, at, gradient);
              }

              @Override
              public double loss(Batch batch, DeviceVector at) {
                return model().loss(batch, at);
              }

              @Override
              public void beginBatch(int shard, long step) {
                ((LossModel) model()).beginBatch(shard, step);
              }
            };
    // Untold, it keeps the parameters of its first step as the start.
    assertThat(round(Kind.MLP, loss, 0)).isEqualTo(round(Kind.MLP, untold, 0));
    assertThat(round(Kind.MLP, loss, 0, 3)).isNotEqualTo(round(Kind.MLP, untold, 0, 3));
  }

  @Test
  void theProjectorShouldRaiseTheContrastiveLossOncePerBatch() {
    double[] losses = new double[2];
    for (int i = 0; i < 2; i++) {
      Loss loss = fedBr(Kind.MLP, 0, 1, 2, 0.05 * i);
      try (LossModel model = (LossModel) loss.applyTo(model(Kind.MLP), device)) {
        randomize(model, 9);
        model.beginBatch(0, 0);
        losses[i] = extra(model, Kind.MLP);
        model.beginBatch(0, 0);
        assertThat(extra(model, Kind.MLP)).isEqualTo(losses[i]);
      }
    }
    assertThat(losses[1]).isGreaterThan(losses[0]);
  }

  @Test
  void theClassifiersTermShouldBeLeastAtTheEntropyOfItsTarget() {
    Batch.Rows batch = batch(Kind.LINEAR);
    Arrays.fill(batch.labels(), 1);
    double[] target = {1 / 6.0, 4 / 6.0, 1 / 6.0};
    try (Model model = fedBr(Kind.LINEAR, 1, 0, 2, 0).applyTo(model(Kind.LINEAR), device)) {
      randomize(model, 1);
      x.fill(0);
      Float32Vector bias = x.view(model.layout().get("layers.0.bias"));
      for (int c = 0; c < 3; c++) {
        bias.set(c, Math.log(target[c]));
      }
      double entropy = Arrays.stream(target).map(q -> -q * Math.log(q)).sum();
      assertThat(model.loss(batch, on(x)) + Math.log(target[1])).isCloseTo(entropy, within(1e-6));
      bias.set(1, 0);
      assertThat(model.loss(batch, on(x)) - model.score(batch, on(x)).loss())
          .isGreaterThan(entropy);
    }
  }
}
