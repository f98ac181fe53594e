package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.loss.Dpo;
import org.estafette.algorithm.loss.LossProvider;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;
import org.junit.jupiter.api.Test;

/** Holds the first steps of DPO against those of TRL, which reference_dpo.py has recorded. */
class DpoStepsTest {
  private static final Device DEVICE = Devices.open("cpu");
  private static final int CONTEXT = 48;
  private static final int PAIRS_PER_STEP = 2;

  private final ModelFolder folder = ModelFolder.open(PretrainedModelsTest.folder("stories260K"));
  private final JsonNode trl =
      new ObjectMapper().readTree(folder.path().resolve("reference-dpo.json").toFile());
  private final LanguageModel base = folder.form().create(DEVICE, TextLimits.of(1, CONTEXT));

  DpoStepsTest() throws Exception {}

  @Test
  void allWeightsShouldFollowTrl() throws Exception {
    compare(base, folder.parameters(), trl.get("full"));
  }

  @Test
  void adaptersShouldFollowTrl() throws Exception {
    LoraLayout layout =
        new LoraLayout(new LoraConfig(4, 8, List.of(LoraConfig.ALL)), base.layout(), false);
    Float32Vector initial = Float32Vector.allocate(layout.adapters().length());
    for (TensorSpec tensor : layout.adapters().tensors()) {
      for (long i = 0; i < tensor.size() && tensor.name().contains("lora_A"); i++) {
        initial.set(tensor.offset() + i, 0.1 * Math.sin((double) i * i));
      }
    }
    compare(new LoraModel(DEVICE, base, layout, folder.parameters()), initial, trl.get("lora"));
  }

  private void compare(Model model, Float32Vector initial, JsonNode expected) throws Exception {
    Dataset data = pairsInOrder();
    LossProvider dpo = new Dpo.Provider();
    OptionValues defaults = OptionValues.of(dpo.methodInfo().options(), Map.of());
    Model withLoss =
        dpo.create(new LossProvider.Request(data, 1, () -> initial, defaults))
            .applyTo(model, DEVICE);
    LearningRate rate = LearningRate.constant(expected.get("rate").asDouble());
    TrainerOptions options = new TrainerOptions(AdamW.withDefaults(0), rate, 1, false);
    try (DeviceTrainer trainer =
        new DeviceTrainer(DEVICE, withLoss, data, PAIRS_PER_STEP, options)) {
      trainer.load(initial);
      for (int step = 0; step < expected.get("losses").size(); step++) {
        TrainedRound round = trainer.train(new TrainOrder(1, 0, step, step, 1), () -> false);
        assertThat(round.meanLoss())
            .as("loss of step %d", step)
            .isCloseTo(expected.get("losses").get(step).asDouble(), within(1e-4));
        // AdamW would hide a gradient that is wrong by a factor.
        assertThat(round.gradientNorm() / expected.get("gradient_norms").get(step).asDouble())
            .as("gradient of step %d", step)
            .isCloseTo(1, within(1e-3));
      }
    }
  }

  private Dataset pairsInOrder() throws Exception {
    List<Example> answers = new ArrayList<>();
    for (JsonNode pair : trl.get("pairs")) {
      answers.add(example(pair.get("prompt"), pair.get("chosen")));
      answers.add(example(pair.get("prompt"), pair.get("rejected")));
    }
    Batching unpackedInOrder = new Batching((samples, seed) -> (epoch, position) -> position, 1);
    return new ExampleDataset(
        new Examples(answers, answers, true, 0, new Examples.Trace(List.of(), "", "")),
        folder.tokenizer(),
        new DatasetRequest(
            Map.of(),
            1,
            CONTEXT,
            1,
            new Partition.Iid(),
            OptionValues.none(),
            ReadProgress.NONE,
            notice -> {},
            false,
            "runs",
            unpackedInOrder));
  }

  private static Example example(JsonNode prompt, JsonNode answer) {
    int[] tokens =
        Stream.of(prompt, answer)
            .flatMap(JsonNode::valueStream)
            .mapToInt(JsonNode::asInt)
            .toArray();
    BitSet counted = new BitSet();
    counted.set(prompt.size(), tokens.length);
    return new Example(tokens, counted);
  }
}
