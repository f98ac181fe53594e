package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.algorithm.data.Batch;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.junit.jupiter.api.Test;

/** The gradients of all models; see {@link GradientCheck}. */
class GradientCheckTest extends RandomBatches {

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
}
