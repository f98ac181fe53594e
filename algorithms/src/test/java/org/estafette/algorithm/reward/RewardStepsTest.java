package org.estafette.algorithm.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.testing.DatasetRequests;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RewardStepsTest {
  private static final Device CPU = Devices.open("cpu");
  private static final int[] PROMPT = {1, 2, 3};
  private static final int REWARDED = 5;
  private static final double TEMPERATURE = 0.8;

  private final List<Group> sampled = new ArrayList<>();

  /** Rewards the share of one token in an answer, times that factor. */
  private Rollouts rollouts(double factor) {
    return (model, samples) -> {
      long step = samples.first();
      List<Sampler.Draw> draws =
          IntStream.range(0, 8).mapToObj(i -> new Sampler.Draw(PROMPT, 3, 8 * step + i)).toList();
      List<Completion> answers = model.sample(draws, TEMPERATURE, Set.of());
      double[] rewards =
          answers.stream()
              .mapToDouble(
                  a -> factor * Arrays.stream(a.tokens()).filter(t -> t == REWARDED).count() / 3)
              .toArray();
      sampled.add(new Group(PROMPT, answers, rewards));
      return new Rollouts.Step(
          List.of(sampled.getLast()),
          PROMPT.length,
          Map.of("reward", Arrays.stream(rewards).sum() / 8, "step", (double) step));
    };
  }

  private DeviceTrainer trainer(double beta, double factor) {
    Decoder model = new Gpt(CPU, new GptConfig(7, 8, 1, 2, 8, true), TextLimits.of(4, 8));
    Float32Vector initial = Float32Vector.allocate(model.layout().length());
    model.initialize(initial, 1);
    BitSet counted = new BitSet();
    counted.set(2);
    List<Example> problems = List.of(new Example(PROMPT, counted));
    Dataset data =
        new ExampleDataset(
            new Examples(problems, problems, false, 0, new Examples.Trace(List.of(), "", "")),
            new ByteTokenizer(),
            DatasetRequests.of(Map.of(), 1, 8, 1));
    Grpo method = new Grpo(TEMPERATURE, 0.2, 0.28, beta);
    DeviceTrainer trainer =
        new DeviceTrainer(
            CPU,
            model,
            data,
            1,
            new TrainerOptions(AdamW.withDefaults(0.1), LearningRate.constant(0.02), 1, false));
    trainer.load(initial);
    trainer.trainOn(
        new RewardSteps(
                rollouts(factor),
                new Generator(model, trainer.parameters()),
                Advantages.CENTRED,
                method)
            .map(new DecoderPolicy(CPU, model, method, () -> initial)::lossOf));
    return trainer;
  }

  private static TrainedRound train(DeviceTrainer trainer, int from, int steps) {
    return trainer.train(new TrainOrder(steps, 0, from, from, 1), () -> false);
  }

  @ParameterizedTest
  @CsvSource({"0, 0.95, 1", "1, 0.1, 0.35"})
  void shouldLearnARewardedTokenAsFarAsTheKlTermAllows(double beta, double least, double most) {
    try (DeviceTrainer trainer = trainer(beta, 1)) {
      train(trainer, 0, 60);
      assertThat(train(trainer, 60, 20).figures().get("reward")).isBetween(least, most);
    }
  }

  @Test
  void equalRewardsShouldGiveFiguresButNoStep() {
    try (DeviceTrainer trainer = trainer(0, 0)) {
      TrainedRound round = train(trainer, 0, 3);
      Float32Vector delta = Float32Vector.allocate(trainer.dimension());
      trainer.pseudoGradient(delta);
      assertThat(delta.squaredNorm()).isZero();
      assertThat(trainer.state().optimizerStep()).isZero();
      assertThat(round.steps()).isEqualTo(3);
      assertThat(round.counted()).isZero();
      assertThat(round.diverged()).isFalse();
      assertThat(round.figures()).isEqualTo(Map.of("reward", 0.0, "step", 1.0));
    }
  }

  @Test
  void freshAnswersShouldHaveTheSamplersProbabilities() {
    try (DeviceTrainer trainer = trainer(0, 0)) {
      train(trainer, 0, 1);
      Grpo method = new Grpo(TEMPERATURE, 0.2, 0.28, 1);
      GrpoStep step =
          new GrpoStep(
              CPU,
              (Decoder) trainer.model(),
              method,
              Turns.of(sampled, Advantages.CENTRED, method));
      double[][] logP = step.logProbabilities(trainer.parameters());
      for (int a = 0; a < 8; a++) {
        for (int t = 0; t < 3; t++) {
          assertThat(logP[a][t])
              .isCloseTo(sampled.getFirst().answers().get(a).logProbabilities()[t], within(1e-5));
        }
      }
    }
  }
}
