package org.estafette.bench.sample;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.model.Sampler.Draw;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.format.hub.Hub;
import org.estafette.format.hub.HubName;
import org.estafette.format.model.ModelFolder;
import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.training.engine.MappedModel;

/** The process of our rows in {@link SampleBench}. */
final class TimedDraws {
  private static final int RANK = 16;

  /** So hot that the answers differ from their first token on, and share no rows. */
  private static final double TEMPERATURE = 4;

  private TimedDraws() {}

  /** Takes a model, a format, whether to add adapters, and the number of answers. */
  public static void main(String[] args) throws IOException {
    ComputeThreads.setDefault(SampleBench.THREADS);
    HubName name = HubName.of(Path.of(args[0]));
    ModelFolder folder =
        ModelFolder.open(
            name == null ? Path.of(args[0]) : Objects.requireNonNull(Hub.cachedFolder(name)));
    Optional<WeightFormat> format =
        Optional.of(WeightFormat.valueOf(args[1].toUpperCase(Locale.ROOT)));
    try (Device device = Devices.open("cpu");
        MappedModel mapped = new MappedModel(folder, format, _ -> {});
        FrozenBase weights = new FrozenBase(device, mapped.stored());
        LoraModel model = model(device, folder, weights, Boolean.parseBoolean(args[2]));
        DeviceArena arena = device.allocate("adapters", model.layout().length())) {
      Float32Vector initial = Float32Vector.allocate(model.layout().length());
      model.initialize(initial, 1);
      DeviceVector adapters = arena.all().slice(0, initial.length());
      device.upload(initial, adapters);
      int answers = Integer.parseInt(args[3]);
      // Has the kernels compiled, as the first step of a run does.
      tokensPerSecond(model.generator(adapters), answers, 16);
      double rate = tokensPerSecond(model.generator(adapters), answers, SampleBench.TOKENS);
      System.out.println("{\"" + SampleBench.RATE + "\": " + rate + "}");
    }
  }

  private static LoraModel model(
      Device device, ModelFolder folder, FrozenBase weights, boolean adapted) {
    LanguageModel base =
        folder.form().create(device, TextLimits.ofOneText(SampleBench.PROMPT + SampleBench.TOKENS));
    LoraConfig all = new LoraConfig(RANK, RANK, List.of(LoraConfig.ALL));
    return adapted
        ? FrozenModels.adapted(device, base, new LoraLayout(all, base.layout(), false), weights)
        : FrozenModels.plain(device, base, weights);
  }

  private static double tokensPerSecond(Sampler sampler, int answers, int tokens) {
    int[] prompt = IntStream.range(0, SampleBench.PROMPT).toArray();
    List<Draw> draws =
        IntStream.range(0, answers).mapToObj(i -> new Draw(prompt, tokens, i)).toList();
    long start = System.nanoTime();
    List<Completion> drawn = sampler.sample(draws, TEMPERATURE, Set.of());
    long nanos = System.nanoTime() - start;
    return 1e9 * drawn.stream().mapToInt(c -> c.tokens().length).sum() / nanos;
  }
}
