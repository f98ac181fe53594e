package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.estafette.training.monitor.ScriptData;
import org.junit.jupiter.api.Test;

final class ScriptComparisonTest {
  private static final ScriptData FIRST =
      new ScriptData(
          100, 1, 1, List.of("a", "b"), List.of("c", "d"), List.of(0.5), Map.of("base", "1"));

  private static ScriptComparison of(long batches, int accumulated, int width, boolean queued) {
    ScriptData own =
        new ScriptData(batches, accumulated, width, List.of(), List.of(), List.of(), Map.of());
    return new ScriptComparison(own, FIRST, queued);
  }

  private static ScriptComparison of(List<String> order, List<String> content, double sketch) {
    return new ScriptComparison(
        new ScriptData(100, 1, 1, order, content, List.of(sketch), Map.of()), FIRST, true);
  }

  @Test
  void onlyAQueueShouldAcceptSmallerBatchesThatAreAccumulated() {
    assertThat(of(200, 2, 2, true).otherLength()).isEmpty();
    assertThat(of(200, 2, 2, false).otherLength().orElseThrow()).contains("200 batches");
    assertThat(of(200, 1, 1, true).otherLength().orElseThrow()).contains("200 steps", "has 100");
  }

  @Test
  void anIslandWithTheSameLoaderShouldTakeTheStepsOfTheRun() {
    assertThat(of(100, 1, 3, true).needsOtherWidth()).isTrue();
    assertThat(of(50, 1, 3, true).needsOtherWidth()).isFalse();
  }

  @Test
  void samplesShouldDifferOnlyInWhatBothCanTell() {
    assertThat(of(List.of("a"), List.of("", "d"), 0.55).otherSamples()).isEmpty();
    assertThat(of(List.of("a", "x"), List.of(), 0.5).otherSamples().orElseThrow())
        .contains("another order");
    assertThat(of(List.of("a"), List.of("x"), 0.5).otherSamples().orElseThrow())
        .contains("held-out ones");
    assertThat(of(List.of("a"), List.of("c"), -0.5).otherSamples()).isPresent();
  }

  private static ScriptData stream(int accumulated, String digest, double sketch) {
    return new ScriptData(0, accumulated, 1, List.of(), List.of(digest), List.of(sketch), Map.of());
  }

  @Test
  void aStreamShouldNotDifferByItsAugmentationOrItsBatchSize() {
    assertThat(stream(1, "a", 0.5).hasOtherSamplesThan(stream(1, "a", -0.5))).isFalse();
    assertThat(stream(1, "a", 0.5).hasOtherSamplesThan(stream(2, "b", -0.5))).isFalse();
    assertThat(stream(1, "a", 0.5).hasOtherSamplesThan(stream(1, "b", 0.5))).isTrue();
    assertThat(stream(1, "00000000", 0.5).hasOtherSamplesThan(stream(1, "00000000", -0.5)))
        .isTrue();
  }

  @Test
  void onlyOtherPlacesInTheSameOrderShouldBeAnotherSplit() {
    assertThat(of(List.of("a"), List.of("x", "d"), 0.5).isOtherSplit()).isTrue();
    assertThat(of(List.of("a"), List.of("c", "x"), -0.5).isOtherSplit()).isFalse();
    assertThat(of(List.of("x"), List.of("x", "d"), 0.5).isOtherSplit()).isFalse();
  }

  @Test
  void onlyTensorsThatBothHaveShouldBeCompared() {
    ScriptData other =
        new ScriptData(0, 1, 1, List.of(), List.of(), List.of(), Map.of("base", "2", "own", "3"));
    assertThat(new ScriptComparison(other, FIRST, true).otherTensors().orElseThrow())
        .contains("first process: base (expected");
    assertThat(of(100, 1, 1, true).otherTensors()).isEmpty();
  }
}
