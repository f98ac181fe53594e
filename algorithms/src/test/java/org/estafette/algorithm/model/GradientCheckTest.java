package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.junit.jupiter.api.Test;

/** The gradients of all models; see {@link GradientCheck}. */
class GradientCheckTest {
  private static final long SEED = 20261120;

  private final Device device = Devices.open("cpu");
  private final Random random = new Random(SEED);

  @Test
  void gptGradientShouldMatchFiniteDifferencesInEveryTensor() {
    for (boolean tied : new boolean[] {true, false}) {
      GptConfig config = new GptConfig(13, 9, 2, 3, 12, tied);
      check(new Gpt(device, config, 5), tokens(5, 9, 13), 0.5);
    }
  }

  @Test
  void gptGradientShouldMatchFiniteDifferencesWhenABatchTakesSeveralPasses() {
    GptConfig config = new GptConfig(13, 160, 1, 2, 8, true);
    check(new Gpt(device, config, 4), tokens(4, 160, 13), 0.5);
  }

  @Test
  void mlpGradientShouldMatchFiniteDifferencesInEveryTensor() {
    for (MlpConfig.Activation activation : MlpConfig.Activation.values()) {
      check(new Mlp(device, MlpConfig.of(activation, 5, 17, 9, 3), 7), rows(7, 5, 3), 1);
    }
    check(new Mlp(device, MlpConfig.of(MlpConfig.Activation.RELU, 5, 3), 7), rows(7, 5, 3), 1);
  }

  @Test
  void convNetGradientShouldMatchFiniteDifferencesInEveryTensor() {
    ImageForm form = new ImageForm(9, 8, 3);
    for (int groups : new int[] {1, 2, 4}) {
      ConvNetConfig config = new ConvNetConfig(form, List.of(4, 8), groups, 5);
      check(new ConvNet(device, config, 6), rows(6, form.size(), 5), 0.5);
    }
    ConvNetConfig one = new ConvNetConfig(new ImageForm(1, 4, 2), List.of(6), 3, 2);
    check(new ConvNet(device, one, 3), rows(2, 8, 2), 0.5);
  }

  @Test
  void convNetGradientShouldMatchFiniteDifferencesWhenABatchTakesSeveralPasses() {
    ImageForm form = new ImageForm(48, 40, 1);
    ConvNetConfig config = new ConvNetConfig(form, List.of(16, 4), 2, 3);
    check(new ConvNet(device, config, 5), rows(5, form.size(), 3), 0.5);
  }

  @Test
  void logisticGradientShouldMatchFiniteDifferences() {
    check(new Logistic(device, 6, 0.1, 11), rows(11, 6, 2), 1);
  }

  @Test
  void quadraticGradientShouldMatchFiniteDifferencesWithAndWithoutNoise() {
    List<QuadraticTerm> terms = List.of(term(4, 3), term(2, 3), term(5, 3));
    check(new Quadratic(device, terms), rows(4, 3, 3), 1);
    check(new Quadratic(device, terms), new Batch.Rows(3, 0, new float[0], new int[] {2, 0, 1}), 1);
  }

  @Test
  void quadraticShouldBeHalfTheSquaredDistance() {
    QuadraticTerm term = new QuadraticTerm(new float[][] {{2, 0}, {0, 1}}, new float[] {2, 3});
    Model model = new Quadratic(device, List.of(term));
    Batch batch = new Batch.Rows(1, 0, new float[0], new int[] {0});
    try (DeviceArena arena = device.allocate("test", 64)) {
      DeviceVector x = arena.all().slice(0, model.layout().length());
      DeviceVector g = arena.all().slice(32, model.layout().length());
      assertThat(model.lossAndGradient(batch, x, g)).isEqualTo(6.5);
      float[] gradient = new float[2];
      device.download(g, gradient, 2);
      assertThat(gradient).containsExactly(-4f, -3f);
    }
  }

  private QuadraticTerm term(int height, int dimension) {
    float[][] a = new float[height][dimension];
    float[] b = new float[height];
    for (int r = 0; r < height; r++) {
      b[r] = (float) random.nextGaussian();
      for (int c = 0; c < dimension; c++) {
        a[r][c] = (float) random.nextGaussian();
      }
    }
    return new QuadraticTerm(a, b);
  }

  private Batch.Tokens tokens(int size, int length, int vocabulary) {
    return GradientCheck.tokens(random, size, length, vocabulary);
  }

  private Batch.Rows rows(int size, int width, int classes) {
    Batch.Rows batch = Batch.Rows.of(size, width);
    for (int i = 0; i < size * width; i++) {
      batch.features()[i] = (float) random.nextGaussian();
    }
    for (int i = 0; i < size; i++) {
      batch.labels()[i] = random.nextInt(classes);
    }
    return batch;
  }

  private void check(Model model, Batch batch, double deviation) {
    new GradientCheck(device, random).check(model, batch, deviation);
  }
}
