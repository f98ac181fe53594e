package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.Sampler.Draw;
import org.estafette.device.DecoderOps;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The work and the memory that a batch takes. */
final class BatchSamplerTest {
  private static final Device CPU = Devices.open("cpu");
  private static final int VOCABULARY = 13;

  private final List<Integer> rowsOfPasses = new ArrayList<>();
  private long lastAllocation;

  private final Device watched =
      (Device)
          Proxy.newProxyInstance(
              Device.class.getClassLoader(),
              new Class<?>[] {Device.class},
              (_, method, arguments) -> {
                if (method.getName().equals("allocate")) {
                  lastAllocation = (long) arguments[1];
                }
                return method.getName().equals("decoder")
                    ? watchedDecoder()
                    : method.invoke(CPU, arguments);
              });
  private final Gpt model =
      new Gpt(watched, new GptConfig(VOCABULARY, 80, 1, 2, 12, true), TextLimits.ofOneText(80));
  private final DeviceArena parameters = CPU.allocate("parameters", model.layout().length());
  private final Generator generator = new Generator(model, parameters.all());

  private Object watchedDecoder() {
    return Proxy.newProxyInstance(
        Device.class.getClassLoader(),
        new Class<?>[] {DecoderOps.class},
        (_, method, arguments) -> {
          if (method.getName().equals("attendPaged")) {
            rowsOfPasses.add(((int[]) arguments[6]).length);
          }
          return method.invoke(CPU.decoder(), arguments);
        });
  }

  @BeforeEach
  void load() {
    Float32Vector values = PackTest.values(model.layout());
    values.scale(4);
    CPU.upload(values, parameters.all());
  }

  @AfterEach
  void close() {
    model.close();
    parameters.close();
  }

  /** Groups of eight, whose prompts of ten tokens differ in the last two. */
  private static List<Draw> groups(int count, int most) {
    return IntStream.range(0, 8 * count)
        .mapToObj(i -> new Draw(new int[] {1, 2, 3, 4, 5, 6, 7, 8, i / 8, 9}, most, i))
        .toList();
  }

  @Test
  void commonBeginningsAndEqualAnswersShouldBeReadOnce() {
    generator.sample(groups(2, 3), 0, Set.of());

    assertThat(rowsOfPasses).containsExactly(10 + 2, 2, 2);
  }

  @Test
  void finishedAnswersShouldMakeRoomWhileALongOneGoesOn() {
    List<Draw> draws = new ArrayList<>(groups(12, 2));
    draws.addFirst(new Draw(new int[] {1}, 4, 0));
    generator.sample(draws, 1, Set.of());

    assertThat(rowsOfPasses).hasSize(4);
  }

  @Test
  void theCacheShouldBeAsLargeAsPlanned() {
    generator.sample(groups(2, 20), 1, Set.of());

    long planned = Generator.cacheElements(model, 16, 30);
    assertThat(lastAllocation).isBetween(planned * 9 / 10, planned);
  }

  @Test
  void drawsShouldWaitForRoomInASmallCache() {
    List<Draw> draws = groups(4, 23);
    List<int[]> expected =
        generator.sample(draws, 2, Set.of(4)).stream().map(Completion::tokens).toList();
    for (int pages : new int[] {2, 5}) {
      List<Draft> drafts = draws.stream().map(draw -> new Draft(draw, Set.of(4), _ -> {})).toList();
      try (KeyValueCache cache =
          model.newCache(new KeyValueCache.Size(32, 32, pages, CacheCells.PAGE))) {
        new BatchSampler(model, model.reading(parameters.all()), cache, drafts)
            .run(new TokenChoice(VOCABULARY), new Sampling(2, 0, 0));
      }

      assertThat(drafts)
          .map(draft -> draft.completion().tokens())
          .containsExactlyElementsOf(expected);
    }
  }

  @Test
  void aShortAnswerShouldBeToldBeforeALongOneThatBeganEarlier() {
    List<Draw> draws = List.of(new Draw(new int[] {1, 2}, 9, 0), new Draw(new int[] {3}, 2, 1));
    List<List<Integer>> told = new ArrayList<>();
    generator.sample(
        draws, 1, Set.of(), (i, answer) -> told.add(List.of(i, answer.tokens().length)));
    assertThat(told).containsExactly(List.of(1, 2), List.of(0, 9));
  }
}
