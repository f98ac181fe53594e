package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.model.AnswerPasses.Answer;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnswerPassesTest {
  private static final Device CPU = Devices.open("cpu");
  private static final int VOCABULARY = 13;
  private static final int LENGTH = 24;
  private static final LlamaConfig LLAMA =
      new LlamaConfig(
          VOCABULARY,
          16,
          24,
          new LlamaConfig.Attention(4, 2, 4, false, false, false),
          List.of(LlamaConfig.ALL, 6, LlamaConfig.ALL),
          Rotary.standard(),
          1e-5,
          false,
          true);

  private final Random random = new Random(3);

  /** With so few different tokens, many answers are equal, or begin alike. */
  private List<Answer> answers() {
    List<Answer> answers = new ArrayList<>();
    for (int length : new int[] {17, 1, 2, 19}) {
      int[] prompt = random.ints(length, 0, 2).toArray();
      for (int i = 0; i < 12; i++) {
        answers.add(new Answer(prompt, random.ints(1 + random.nextInt(5), 0, 3).toArray()));
      }
    }
    return answers;
  }

  private Float32Vector values(Model model) {
    Float32Vector values = Float32Vector.allocate(model.layout().length());
    for (long i = 0; i < values.length(); i++) {
      values.set(i, 0.3 * random.nextGaussian());
    }
    return values;
  }

  private Model model(String kind, TextLimits limits) {
    LanguageModel plain =
        kind.equals("gpt")
            ? new Gpt(CPU, new GptConfig(VOCABULARY, LENGTH, 2, 2, 8, true), limits)
            : LLAMA.create(CPU, limits);
    return kind.equals("lora")
        ? new LoraModel(
            CPU,
            plain,
            new LoraLayout(new LoraConfig(2, 4, List.of(LoraConfig.ALL)), plain.layout(), false),
            values(plain))
        : plain;
  }

  private static Batch alone(Answer answer) {
    int[] text =
        IntStream.concat(Arrays.stream(answer.prompt()), Arrays.stream(answer.tokens())).toArray();
    BitSet counted = new BitSet();
    counted.set(answer.prompt().length, text.length);
    Batch.Tokens batch = Batch.Tokens.of(1, text.length);
    new Example(text, counted).copyTo(batch, 0);
    return batch;
  }

  @ParameterizedTest
  @CsvSource({
    "llama, 1, false",
    "llama, 8, true",
    "lora, 2, false",
    "gpt, 2, false",
    "gpt, 3, true"
  })
  void shouldGiveTheWeightedSumOfFineTuningsGradients(
      String kind, int sequences, boolean recompute) {
    List<Answer> answers = answers();
    double[] weights = random.doubles(answers.size(), -1, 1).toArray();
    try (Model model = model(kind, new TextLimits(sequences, sequences, LENGTH, recompute));
        DeviceArena x = CPU.allocate("parameters", model.layout().length());
        DeviceArena all = CPU.allocate("gradient", model.layout().length());
        DeviceArena one = CPU.allocate("gradient", model.layout().length())) {
      CPU.upload(values(model), x.all());
      AnswerPasses passes =
          new AnswerPasses(CPU, FrozenModels.decoder(model).orElseThrow(), answers, 1);
      double[][] logP = passes.logProbabilities(x.all());
      passes.gradient((answer, _, _) -> weights[answer], x.all(), all.all());
      double squared = CPU.squaredNorm(all.all());
      for (int i = 0; i < weights.length; i++) {
        double loss = model.lossAndGradient(alone(answers.get(i)), x.all(), one.all());
        assertThat(Arrays.stream(logP[i]).sum()).isCloseTo(-loss * logP[i].length, within(1e-4));
        CPU.axpy((float) (-weights[i] * logP[i].length), one.all(), all.all());
      }
      assertThat(CPU.squaredNorm(all.all())).isLessThan(1e-9 * squared);
    }
  }

  @Test
  void aPromptAndEqualBeginningsShouldTakeTheirRowsOnce() {
    List<Answer> answers = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      answers.add(new Answer(new int[12], new int[] {1, i % 8, i % 3}));
      answers.add(new Answer(new int[] {1, 1}, new int[] {1, i % 8, 2}));
    }
    try (Decoder model = (Decoder) model("llama", TextLimits.of(1, LENGTH));
        DeviceArena x = CPU.allocate("parameters", model.layout().length());
        DeviceArena gradient = CPU.allocate("gradient", model.layout().length())) {
      Pack pack = model.reading(x.all()).pack;
      Set<List<Integer>> passes = new HashSet<>();
      new AnswerPasses(CPU, model, answers, 1)
          .gradient(
              (_, _, _) -> {
                passes.add(List.of(pack.rows(), pack.counted()));
                return 1;
              },
              x.all(),
              gradient.all());
      assertThat(passes)
          .containsOnly(List.of(12 + 1 + 8, 1 + 1 + 8), List.of(2 + 1 + 8, 1 + 1 + 8));
    }
  }
}
