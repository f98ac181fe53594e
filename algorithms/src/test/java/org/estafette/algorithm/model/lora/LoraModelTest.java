package org.estafette.algorithm.model.lora;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.GradientCheck;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.Llama;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;
import org.junit.jupiter.api.Test;

class LoraModelTest {
  private final Device device = Devices.open("cpu");
  private final Random random = new Random(20261223);

  private Llama llama() {
    LlamaConfig.Attention attention = new LlamaConfig.Attention(4, 2, 8, false, false, false);
    List<Integer> windows = List.of(LlamaConfig.ALL, LlamaConfig.ALL);
    LlamaConfig config =
        new LlamaConfig(13, 16, 24, attention, windows, Rotary.standard(), 1e-5, false, true);
    return new Llama(device, config, TextLimits.of(3, 9));
  }

  private Gpt gpt() {
    return new Gpt(device, new GptConfig(13, 9, 2, 2, 12, true), 3);
  }

  private static LoraLayout layout(Model model, String... targets) {
    return new LoraLayout(
        new LoraConfig(3, 6, List.of(targets)), model.layout(), model instanceof Gpt);
  }

  private Float32Vector weights(Model model) {
    Float32Vector weights = Float32Vector.allocate(model.layout().length());
    for (TensorSpec tensor : model.layout().tensors()) {
      Float32Vector view = weights.view(tensor);
      for (long i = 0; i < view.length(); i++) {
        view.set(i, 0.4 * random.nextGaussian());
      }
    }
    return weights;
  }

  @Test
  void gradientsShouldMatchFiniteDifferences() {
    Batch batch = GradientCheck.tokens(random, 3, 9, 13);
    for (LanguageModel model : List.of(llama(), gpt())) {
      LoraLayout layout = layout(model, LoraConfig.ALL);
      LoraModel adapted = new LoraModel(device, model, layout, weights(model));
      new GradientCheck(device, random).check(adapted, batch, 0.3);
    }
  }

  @Test
  void gradientsOfTablesAndOfTensorsTrainedInFullShouldMatchFiniteDifferences() {
    Gpt model = new Gpt(device, new GptConfig(13, 9, 2, 2, 12, false), 3);
    LoraLayout layout =
        new LoraLayout(
            model.layout(),
            List.of(
                new LowRank("wte.weight", LowRank.Kind.EMBEDDING, 2, 1.5),
                new LowRank("h.0.mlp.c_fc.weight", LowRank.Kind.TRANSPOSED, 3, 0.5),
                new LowRank("lm_head.weight", LowRank.Kind.LINEAR, 4, 2)),
            List.of("ln_f.weight", "h.1.attn.c_proj.weight"),
            List.of());
    new GradientCheck(device, random)
        .check(
            new LoraModel(device, model, layout, weights(model)),
            GradientCheck.tokens(random, 3, 9, 13),
            0.3);
  }

  @Test
  void gradientsOfAdaptersOfDifferentSizesShouldMatchFiniteDifferences() {
    Llama model = llama();
    LoraLayout layout =
        new LoraLayout(
            model.layout(),
            List.of(
                new LowRank("model.layers.0.self_attn.k_proj.weight", LowRank.Kind.LINEAR, 2, 1.5),
                new LowRank("model.layers.1.mlp.up_proj.weight", LowRank.Kind.LINEAR, 5, 0.5)),
            List.of(),
            List.of());
    new GradientCheck(device, random)
        .check(
            new LoraModel(device, model, layout, weights(model)),
            GradientCheck.tokens(random, 3, 9, 13),
            0.3);
  }

  @Test
  void theLossShouldFollowEveryChangeOfTheAdapters() {
    Batch batch = GradientCheck.tokens(random, 3, 9, 13);
    Llama model = llama();
    LoraLayout layout = layout(model, LoraConfig.ALL);
    try (LoraModel adapted = new LoraModel(device, model, layout, weights(model));
        DeviceArena arena = device.allocate("test", layout.adapters().length())) {
      Float32Vector adapters = weights(adapted);
      device.upload(adapters, arena.all());
      double first = adapted.loss(batch, arena.all());
      assertThat(adapted.loss(batch, arena.all())).isEqualTo(first);
      device.fill(arena.all().slice(0, 1), 2);
      assertThat(adapted.loss(batch, arena.all())).isNotEqualTo(first);
      device.fill(arena.all(), Float.NaN);
      assertThat(adapted.loss(batch, arena.all())).isNaN();
      device.upload(adapters, arena.all());
      assertThat(adapted.loss(batch, arena.all())).isEqualTo(first);
    }
  }

  @Test
  void shouldMatchTheBaseModelAtFirstAndTheMergedModelLater() {
    Batch batch = GradientCheck.tokens(random, 3, 9, 13);
    for (LanguageModel model : List.of(llama(), gpt())) {
      Float32Vector weights = weights(model);
      LoraLayout layout = layout(model, "q_proj", "v_proj", "c_attn");
      Float32Vector adapters = Float32Vector.allocate(layout.adapters().length());
      try (LoraModel adapted = new LoraModel(device, model, layout, weights);
          DeviceArena arena = device.allocate("test", adapters.length());
          DeviceArena own = device.allocate("test", weights.length())) {
        adapted.initialize(adapters, 5);
        device.upload(adapters, arena.all());
        device.upload(weights, own.all());
        double before = adapted.loss(batch, arena.all());
        assertThat(before).isEqualTo(model.loss(batch, own.all()));
        for (long i = 0; i < adapters.length(); i++) {
          adapters.set(i, 0.3 * Math.sin(i));
        }
        device.upload(adapters, arena.all());
        double after = adapted.loss(batch, arena.all());
        assertThat(Math.abs(after - before)).isGreaterThan(1e-3);
        Adapters.merge(device, layout, adapters, weights);
        device.upload(weights, own.all());
        assertThat(model.loss(batch, own.all())).isCloseTo(after, within(1e-5));
      }
    }
  }

  @Test
  void aUsersModelShouldKeepItsFigures() {
    Gpt gpt = gpt();
    List<String> calls = new ArrayList<>();
    LanguageModel own =
        (LanguageModel)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LanguageModel.class},
                (_, method, arguments) -> {
                  calls.add(method.getName());
                  return method.invoke(gpt, arguments);
                });
    try (LoraModel adapted =
        new LoraModel(device, own, layout(gpt, LoraConfig.ALL), weights(gpt))) {
      adapted.reportFigures((_, _) -> {});
      assertThat(calls).containsOnlyOnce("reportFigures");
    }
  }

  @Test
  void shouldListTheValidTargets() {
    try (Model model = llama()) {
      assertThat(layout(model, "q_proj").parts()).containsExactly("q_proj");
      assertThat(layout(model, "q_proj").adapters().tensors().getFirst().name())
          .isEqualTo("model.layers.0.self_attn.q_proj.lora_A.weight");
      assertThatThrownBy(() -> layout(model, "query"))
          .hasMessageContaining("lora.targets=[query]")
          .hasMessageContaining("[q_proj, k_proj, v_proj, o_proj, gate_proj, up_proj, down_proj]");
    }
  }
}
