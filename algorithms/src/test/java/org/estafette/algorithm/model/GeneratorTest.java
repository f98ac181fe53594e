package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.Sampler.Draw;
import org.estafette.algorithm.model.TextGenerator.Prompt;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds batches, and a model that grows, against one text at a time. */
final class GeneratorTest {
  private static final Device DEVICE = Devices.open("cpu");
  private static final Set<Integer> STOPS = Set.of(4);

  private static Generator generator(Model model, DeviceArena arena) {
    DeviceVector parameters = arena.all().slice(0, model.layout().length());
    Float32Vector values = PackTest.values(model.layout());
    // Larger weights make the next token depend on all that came before.
    for (long i = 0; i < values.length(); i++) {
      values.set(i, 6 * values.get(i));
    }
    DEVICE.upload(values, parameters);
    return Objects.requireNonNull(DeviceValidator.generator(model, parameters));
  }

  @ParameterizedTest
  @MethodSource("org.estafette.algorithm.model.PackTest#models")
  void aBatchShouldWriteWhatEachTextGetsAlone(Model model) {
    Random random = new Random(1);
    List<Prompt> prompts = new ArrayList<>();
    int[] before = {1};
    // More than a batch holds, with beginnings of any length in common, and some twice.
    for (int i = 0; i < 80; i++) {
      IntStream shared = IntStream.of(before).limit(1 + random.nextInt(40));
      before = IntStream.concat(shared, random.ints(random.nextInt(12), 0, 13)).toArray();
      before[0] = i % 9 == 0 ? random.nextInt(13) : before[0];
      prompts.add(new Prompt(before, 1 + random.nextInt(12)));
    }
    try (model;
        DeviceArena arena = DEVICE.allocate("parameters", model.layout().length())) {
      Generator generator = generator(model, arena);
      TextGenerator alone = generator::generate;
      List<int[]> expected = alone.complete(prompts, STOPS);

      assertThat(expected.stream().map(Arrays::toString).distinct().count()).isGreaterThan(10);
      assertThat(generator.complete(prompts, STOPS)).containsExactlyElementsOf(expected);
    }
  }

  @ParameterizedTest
  @MethodSource("org.estafette.algorithm.model.PackTest#models")
  void groupsShouldDrawWhatEachSeedGetsAlone(Model model) {
    Random random = new Random(2);
    List<Draw> draws = new ArrayList<>();
    // One group is larger than a batch.
    for (int size : new int[] {5, 70, 1, 8}) {
      IntStream own = random.ints(1 + random.nextInt(16), 0, 13);
      int[] prompt = IntStream.concat(IntStream.of(1, 2, 3), own).toArray();
      for (int i = 0; i < size; i++) {
        draws.add(new Draw(prompt, 1 + random.nextInt(10), draws.size()));
      }
    }
    try (model;
        DeviceArena arena = DEVICE.allocate("parameters", model.layout().length())) {
      Generator generator = generator(model, arena);
      List<Completion> alone =
          draws.stream().map(draw -> generator.sample(List.of(draw), 2, STOPS).getFirst()).toList();
      List<Completion> together = generator.sample(draws, 2, STOPS);

      assertThat(alone).extracting(Completion::ended).contains(true, false);
      for (int i = 0; i < draws.size(); i++) {
        assertThat(together.get(i).tokens()).isEqualTo(alone.get(i).tokens());
        assertThat(together.get(i).logProbabilities())
            .containsExactly(alone.get(i).logProbabilities(), within(2e-3f));
      }
      assertThat(generator.sample(draws, 2, STOPS)).usingRecursiveComparison().isEqualTo(together);
    }
  }

  @Test
  void aTextThatOutgrowsItsModelShouldBeReadWholeByALargerOne() {
    List<Integer> contexts = new ArrayList<>();
    List<Integer> reads = new ArrayList<>();
    SlidingWindow.Streamer counting =
        (draw, _, _, out) -> {
          reads.add(draw.prompt().length);
          IntStream.range(0, draw.most()).forEach(out);
        };
    TextGenerator generator =
        new SlidingWindow(
            5000,
            new GrowingStreamer(
                5000,
                context -> {
                  contexts.add(context);
                  return counting;
                }));

    generator.generate(new int[1000], 1060, Sampling.greedy(), Set.of(), _ -> {});
    generator.generate(new int[10], 2, Sampling.greedy(), Set.of(), _ -> {});
    generator.generate(new int[4500], 2, Sampling.greedy(), Set.of(), _ -> {});

    assertThat(contexts).containsExactly(2048, 3073, 5000);
    assertThat(reads).containsExactly(1000, 2049, 10, 4500);
  }

  @Test
  void aTextBeyondTheContextShouldKeepItsLatestTokensAndTheReleasedRandomNumbers() {
    List<int[]> prompts = new ArrayList<>();
    InitialValues released = new InitialValues(7, 0);
    SlidingWindow.Streamer counting =
        (draw, _, _, out) -> {
          prompts.add(draw.prompt());
          for (int i = 0; i < draw.most(); i++) {
            assertThat(draw.uniform(i)).isEqualTo(released.nextDouble());
            out.accept(draw.prompt()[draw.prompt().length - 1] + 1 + i);
          }
        };
    int[] written =
        new SlidingWindow(128, counting)
            .generate(range(0, 130), 50, new Sampling(1, 0, 7), Set.of(146), _ -> {});
    assertThat(written).isEqualTo(range(130, 146));
    assertThat(prompts).containsExactly(range(2, 130), range(10, 131), range(18, 139));
  }

  private static int[] range(int from, int to) {
    return IntStream.range(from, to).toArray();
  }
}
