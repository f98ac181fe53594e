package org.estafette.training.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.kernel.WeightFormat;
import org.estafette.training.model.RunSize;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryFitTest {
  private static final RunSize ADAPTERS = new RunSize(4, 6, 6, false, Optional.empty(), 512, true);
  private static final RunSize ALL_WEIGHTS =
      new RunSize(2, 6, 6, false, Optional.empty(), 512, false);

  /** A base of 400, or 200 and 100 if rounded; a sample of 512 takes 80, or 16 if recomputed. */
  private static long bytes(RunSize size) {
    long base = size.base().map(format -> format == WeightFormat.Q8_0 ? 200 : 100).orElse(400);
    long activations = (long) size.batch() * (size.recompute() ? 16 : 80) * size.context() / 512;
    return size.adapters()
        ? base + size.workers() * (10 + activations)
        : 2000 + size.workers() * (3000 + activations);
  }

  private static MemoryFit fit(long room) {
    return new MemoryFit(size -> new MemoryNeed(bytes(size), 0), new MemoryNeed(room, 0));
  }

  private static Set<Saving> savings(String names) {
    return names.equals("-")
        ? Set.of()
        : Arrays.stream(names.split(" ")).map(Saving::valueOf).collect(Collectors.toSet());
  }

  private static String text(RunSize size) {
    return size.workers() + " " + size.settingsSince(ADAPTERS).values();
  }

  /**
   * The result is the workers, then accumulation, base, batch and recomputation if they changed.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2360 | WORKERS BATCH RECOMPUTE BASE | 4 []
          2359 | WORKERS BATCH RECOMPUTE BASE | 3 []
          890  | WORKERS BATCH RECOMPUTE BASE | 1 []
          889  | WORKERS BATCH RECOMPUTE BASE | 1 [2, 3]
          490  | WORKERS BATCH RECOMPUTE BASE | 1 [6, 1]
          489  | WORKERS BATCH RECOMPUTE BASE | 1 [2, 3, true]
          425  | WORKERS BATCH RECOMPUTE BASE | 1 [3, q8_0, 2]
          225  | WORKERS BATCH RECOMPUTE BASE | 1 [6, q4_0, 1]
          126  | WORKERS BATCH RECOMPUTE BASE | 1 [6, q4_0, 1, true]
          125  | WORKERS BATCH RECOMPUTE BASE | none
          2359 | BATCH RECOMPUTE BASE         | 4 [2, 3]
          889  | WORKERS RECOMPUTE BASE       | 4 [true]
          425  | WORKERS BATCH RECOMPUTE      | none
          489  | WORKERS BATCH BASE           | 1 [2, q8_0, 3]
          2359 | -                            | none
          """)
  void theCheapestSavingsThatTheUserLeftOpenAreChosen(long room, String allowed, String expected) {
    assertThat(fit(room).choose(ADAPTERS, savings(allowed)).map(MemoryFitTest::text).orElse("none"))
        .isEqualTo(expected);
  }

  @Test
  void noGpuIsGivenUpBecauseABatchIsTooLargeForAnyOfThem() {
    MemoryFit gpus =
        new MemoryFit(
            size -> new MemoryNeed(size.workers(), bytes(size.withWorkers(1))),
            new MemoryNeed(100, 700));
    assertThat(gpus.choose(ADAPTERS, savings("WORKERS BATCH"))).contains(ADAPTERS.withBatch(3));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          5500 | BATCH RECOMPUTE BASE         | --workers 1; --lora
          5200 | WORKERS                      | --set model.accumulate=3 --set model.batch=2; --set model.recompute=true; --context 128; --lora
          5010 | WORKERS BATCH RECOMPUTE BASE | --context 256; --lora
          130  | BATCH RECOMPUTE BASE         | --lora --workers 1
          50   | WORKERS BATCH RECOMPUTE BASE |
          """)
  void aRefusalNamesWhatWouldFit(long room, String allowed, String expected) {
    MemoryFit fit = fit(room);
    assertThat(fit.choose(ALL_WEIGHTS, savings(allowed))).isEmpty();
    assertThat(
            String.join(
                "; ", fit.alternatives(ALL_WEIGHTS, savings(allowed), Set.of(Saving.values()))))
        .isEqualTo(expected == null ? "" : expected);
  }

  @Test
  void theModelThatFitsIsSmallerByWhatGrowsWithIt() {
    assertThat(fit(4980).parametersThatFit(ALL_WEIGHTS, 1000, 1000)).isEqualTo(500);
  }
}
