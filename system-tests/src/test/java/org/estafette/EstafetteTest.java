package org.estafette;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.privacy.PrivacySection;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.Tally;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Training from a program of one's own. */
@Tag("system")
final class EstafetteTest {
  @TempDir Path dir;
  private TrainingConfig tiny = TrainingConfig.defaults();

  @BeforeEach
  void configure() throws Exception {
    for (var setting : TinyRuns.settings(TinyRuns.text(dir)).entrySet()) {
      tiny = tiny.set(setting.getKey(), setting.getValue());
    }
    tiny = tiny.set("management.enabled", false).folder(dir.resolve("run"));
  }

  @Test
  void shouldReportItsProgressAndItsResult() throws Exception {
    ConcurrentLinkedQueue<Progress> told = new ConcurrentLinkedQueue<>();
    TrainingResult result;
    try (Training training =
        Estafette.train(tiny.set("workers.speeds", List.of(1, 0.9)).onProgress(told::add))) {
      result = training.await();
    }
    assertThat(result.finished()).isTrue();
    assertThat(result.folder()).isEqualTo(dir.resolve("run"));
    assertThat(result.checkpoint()).isNotNull().isDirectory();
    assertThat(result.summary().tokens()).isGreaterThanOrEqualTo(12_800);
    assertThat(dir.resolve("run/report.html")).isNotEmptyFile();
    assertThat(told).isNotEmpty().allSatisfy(p -> assertThat(p.budget()).isEqualTo(12_800));
    assertThat(told).anySatisfy(p -> assertThat(p.validationLoss()).isNotNull());
    assertThat(told).extracting(Progress::tokens).isSorted();
  }

  @Test
  void shouldPauseSaveStopAndResume() throws Exception {
    CountDownLatch learnt = new CountDownLatch(1);
    TrainingConfig endless =
        tiny.set("tokens", 1L << 40).set("evaluation.every", 1e-9).set("schedule.warmup", 0);
    TrainingResult stopped;
    try (Training training = Estafette.train(endless.onProgress(p -> learnt.countDown()))) {
      learnt.await();
      training.pause();
      training.resume();
      assertThat(training.checkpoint()).isDirectory();
      training.stop();
      stopped = training.await();
      assertThatThrownBy(training::checkpoint).isInstanceOf(IllegalStateException.class);
    }
    assertThat(stopped.finished()).isFalse();
    long before = stopped.summary().tokens();
    try (Training training =
        Estafette.train(TrainingConfig.resume(stopped.folder()).set("tokens", before + 1_000))) {
      TrainingResult result = training.await();
      assertThat(result.finished()).isTrue();
      assertThat(result.summary().tokens()).isBetween(before + 1_000, before + 100_000);
    }
  }

  @Test
  void aListenerThatFailsShouldEndTheRunWithItsException() throws Exception {
    RuntimeException own = new IllegalStateException("the listener's own");
    try (Training training =
        Estafette.train(
            tiny.onProgress(p -> {
              throw own;
            }))) {
      assertThatThrownBy(training::await).isSameAs(own);
    }
  }

  @Test
  void aStartThatFailsShouldSayWhyAndLeaveNothing() {
    assertThatThrownBy(() -> Estafette.train(tiny.set("workers.sped", 1)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("workers.speeds");
    assertThatThrownBy(() -> Estafette.train(tiny.set("data.path", dir.resolve("none.txt"))))
        .hasMessageContaining("none.txt");
    assertThat(Files.exists(dir.resolve("run"))).isFalse();
  }

  @Test
  void pathsShouldBeTextInListsToo() throws Exception {
    TrainingConfig config =
        TrainingConfig.defaults()
            .set("privacy.personal", List.of(Path.of("/a b"), "c"))
            .set("data.path", Path.of("/d/e"));
    assertThat(PrivacySection.of(config.open().run().config()).personal())
        .containsExactly("/a b", "c");
    assertThat(config.open().run().config().data().path()).isEqualTo("/d/e");
  }

  @Test
  @Tag("nightly")
  void shouldKeepItsEpochsWhenResumedWithMoreOfThemAndOtherWorkers() throws Exception {
    Path folder = dir.resolve("tally");
    TrainingConfig first = TrainingConfig.defaults().folder(folder).epochs(40);
    String quick = "workers.count=2 management.enabled=false channel.term=512KiB";
    for (var setting : Tally.settings(quick).entrySet()) {
      first = first.set(setting.getKey(), setting.getValue());
    }
    Consumer<Progress> interrupt =
        progress -> {
          throw new IllegalStateException("enough");
        };
    try (Training training = Estafette.train(first.onProgress(interrupt))) {
      assertThatThrownBy(training::await).hasMessage("enough");
    }
    TrainingConfig resumed = TrainingConfig.resume(folder).set("workers.count", 3).epochs(41);
    assertThatThrownBy(() -> Estafette.train(resumed.set("model.batch", 3)))
        .hasMessageContaining("would repeat some samples");
    try (Training training = Estafette.train(resumed)) {
      assertThat(training.await().finished()).isTrue();
    }
    RunConfig config = ConfigReader.recorded(folder.resolve("config.conf"));
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, notice -> {})) {
      StateCheckpoints checkpoints = parts.checkpoints(folder.resolve("checkpoints"), 2, "tally");
      ServerState last = checkpoints.read(requireNonNull(checkpoints.latest().checkpoint()));
      assertThat(Tally.counts(requireNonNull(last.vectors().get(ServerState.PARAMETERS)), 1))
          .containsOnly(41);
      assertThat(last.tokens()).isEqualTo(config.tokens()).isEqualTo(41 * config.data().size());
    }
  }
}
