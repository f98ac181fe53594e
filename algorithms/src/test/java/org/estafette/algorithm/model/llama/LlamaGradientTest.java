package org.estafette.algorithm.model.llama;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.GradientCheck;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.LlamaConfig.Attention;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;

class LlamaGradientTest {
  private final Device device = Devices.open("cpu");
  private final Random random = new Random(20261223);

  private static LlamaConfig config(
      int width,
      int inner,
      Attention attention,
      boolean innerBias,
      boolean tied,
      Integer... windows) {
    return new LlamaConfig(
        13, width, inner, attention, List.of(windows), Rotary.standard(), 1e-5, innerBias, tied);
  }

  private void check(LlamaConfig config, TextLimits limits) {
    Batch batch = GradientCheck.tokens(random, limits.batch(), limits.length(), 13);
    new GradientCheck(device, random).check(new Llama(device, config, limits), batch, 0.5);
  }

  @Test
  void shouldMatchFiniteDifferencesInEveryTensor() {
    Attention plain = new Attention(4, 2, 8, false, false, false);
    check(config(16, 24, plain, false, true, LlamaConfig.ALL, LlamaConfig.ALL), limits(5, 9));
  }

  @Test
  void shouldMatchFiniteDifferencesWithBiasesNormsAndWindows() {
    Attention all = new Attention(4, 1, 6, true, true, true);
    check(config(16, 20, all, true, false, 3, LlamaConfig.ALL), limits(3, 9));
  }

  @Test
  void shouldMatchFiniteDifferencesWhenTensorsAreNotAdjacent() {
    Attention odd = new Attention(3, 1, 2, true, false, false);
    check(config(5, 7, odd, true, true, LlamaConfig.ALL), limits(3, 6));
  }

  @Test
  void shouldMatchFiniteDifferencesWhenABatchTakesSeveralPasses() {
    Attention odd = new Attention(2, 1, 4, true, false, false);
    check(config(9, 7, odd, true, true, LlamaConfig.ALL), limits(4, 160));
  }

  private static TextLimits limits(int batch, int length) {
    return TextLimits.of(batch, length);
  }

  @Test
  void shouldBeTheSameWithRecomputedActivations() {
    Attention all = new Attention(4, 2, 4, true, false, true);
    LlamaConfig config = config(16, 24, all, false, true, 5, LlamaConfig.ALL, 3);
    Batch batch = GradientCheck.tokens(random, 3, 100, 13);
    float[] kept = gradient(config, new TextLimits(3, 3, 100, false), batch);
    assertThat(gradient(config, new TextLimits(3, 3, 100, true), batch)).isEqualTo(kept);
    assertThat(gradient(config, new TextLimits(3, 1, 100, true), batch))
        .usingComparatorWithPrecision(1e-6f)
        .containsExactly(kept);
  }

  private float[] gradient(LlamaConfig config, TextLimits limits, Batch batch) {
    try (Llama llama = new Llama(device, config, limits);
        DeviceArena arena = device.allocate("test", 2 * llama.layout().length())) {
      int n = (int) llama.layout().length();
      Float32Vector x = Float32Vector.allocate(n);
      llama.initialize(x, 3);
      DeviceVector parameters = arena.all().slice(0, n);
      DeviceVector gradient = arena.all().slice(n, n);
      device.upload(x, parameters);
      float[] result = new float[n];
      // The previous gradient must leave no trace.
      for (int i = 0; i < 2; i++) {
        llama.lossAndGradient(batch, parameters, gradient);
      }
      device.download(gradient, result, n);
      return result;
    }
  }

  @Test
  void recomputationShouldTakeLittleMemoryForEachBlock() {
    Attention attention = new Attention(4, 4, 16, false, false, false);
    List<Integer> eight = Collections.nCopies(8, LlamaConfig.ALL);
    LlamaConfig config =
        new LlamaConfig(13, 64, 256, attention, eight, Rotary.standard(), 1e-5, false, true);
    long all = memory(config, false);
    assertThat(memory(config, true)).isLessThan(all / 3);
  }

  private long memory(LlamaConfig config, boolean recompute) {
    try (Llama llama = new Llama(device, config, new TextLimits(4, 4, 64, recompute))) {
      return llama.memory().elements();
    }
  }
}
