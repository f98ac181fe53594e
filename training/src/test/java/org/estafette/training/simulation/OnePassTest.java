package org.estafette.training.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.server.ServerState;
import org.estafette.history.HistoryListener;
import org.estafette.memory.FlatVector;
import org.estafette.training.config.Request;
import org.estafette.training.feed.DataUse;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs by tokens on a text in which all windows differ, with the settings that tuning chooses. */
final class OnePassTest {
  private static final int CONTEXT = 8;
  private static final int BATCH = 8;
  private static final int WINDOWS = 1600;
  private static final String UNEQUAL = "workers.count=4 workers.speeds=[1,0.7,0.3,0.15] ";

  @TempDir Path dir;

  /** The rounds that have cut their batch. */
  private long cut;

  @BeforeEach
  void writeText() throws IOException {
    StringBuilder text = new StringBuilder();
    new SplittableRandom(1).ints(WINDOWS * CONTEXT, 'A', 'z').forEach(text::appendCodePoint);
    Files.writeString(dir.resolve("text.txt"), text);
    Files.writeString(dir.resolve("other.txt"), "Another text. ".repeat(20));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "workers.count=1",
        "workers.count=2",
        UNEQUAL + "simulation.latency=1s",
        UNEQUAL + "strategy=sync",
        UNEQUAL + "strategy=gossip",
        UNEQUAL + "strategy=relay"
      })
  void onePassShouldTakeEachWindowOnce(String settings) throws Exception {
    assertThat(windows(1, settings, _ -> {})).hasSize(WINDOWS).doesNotHaveDuplicates();
  }

  @Test
  void whatASlowWorkerLeavesOfItsBatchShouldGoToOthers() throws Exception {
    assertThat(windows(1, UNEQUAL, _ -> {})).hasSize(WINDOWS).doesNotHaveDuplicates();
    assertThat(cut).isPositive();
  }

  @Test
  void theSamplesOfAWorkerThatLeavesShouldGoToOthers() throws Exception {
    List<String> windows =
        windows(
            1,
            UNEQUAL,
            run -> {
              run.run(() -> run.now() > 1, _ -> {});
              assertThat(run.finished()).isFalse();
              run.leave(1);
              run.leave(3);
            });
    // If less than a batch comes back, a few samples are repeated in place of others.
    assertThat(new HashSet<>(windows)).hasSizeBetween(WINDOWS - BATCH, WINDOWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "gossip", "relay"})
  void aRunThatIsResumedAfterPartsOfBatchesShouldTakeEachWindowOnce(String strategy)
      throws Exception {
    List<MarkingTrainer.Round> rounds = new ArrayList<>();
    try (RunParts parts = open(1, UNEQUAL + "strategy=" + strategy)) {
      StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("saved"), 1, "marks");
      try (SimulatedRun run = markingRun(parts, MarkingTrainer.zeros(parts), rounds)) {
        run.start();
        run.run(() -> run.now() > 40 && run.model().tokens() % (BATCH * CONTEXT) != 0, _ -> {});
        if (!parts.config().withoutServer()) {
          run.runToRest();
        }
        assertThat(run.finished()).isFalse();
        checkpoints.write(run.model(), new RunMonitor(1, _ -> {}).counters());
      }
      ServerState saved =
          checkpoints.read(Objects.requireNonNull(checkpoints.latest().checkpoint()));
      assertThat(saved.tokens() % (BATCH * CONTEXT)).as("tokens of a part").isPositive();
      try (SimulatedRun run = markingRun(parts, saved, rounds)) {
        run.start();

        assertThat(finish(run, rounds)).hasSize(WINDOWS).doesNotHaveDuplicates();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "gossip"})
  void aPartOfAPassShouldRepeatNothing(String strategy) throws Exception {
    assertThat(windows(0.3, UNEQUAL + "strategy=" + strategy, _ -> {}))
        .hasSizeGreaterThanOrEqualTo(WINDOWS * 3 / 10)
        .doesNotHaveDuplicates();
  }

  @Test
  void aPeerThatDoesNearlyAllTheWorkShouldNotRepeatItsOwnWindows() throws Exception {
    String crowd = "workers.count=8 workers.speeds=[1,0.01,0.01,0.01,0.01,0.01,0.01,0.01] ";
    List<String> windows = windows(0.45, crowd + "strategy=gossip", _ -> {});
    assertThat(new HashSet<>(windows)).hasSizeGreaterThan(windows.size() * 95 / 100);
  }

  @Test
  void aNumberOfShardsThatIsGivenShouldHold() throws Exception {
    try (RunParts parts = open(1, UNEQUAL + "shards.count=8")) {
      assertThat(parts.dataset().shards()).isEqualTo(8);
    }
  }

  @Test
  void aRunOfWholeDocumentsShouldDrawItsWindows() throws Exception {
    List<String> windows = windows(1, "workers.count=1 data.reading=whole-documents", _ -> {});
    assertThat(new HashSet<>(windows)).hasSizeLessThan(WINDOWS);
  }

  private RunParts open(double passes, String more) throws IOException {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("data.path", dir.resolve("text.txt").toString());
    settings.put("data.validation", dir.resolve("other.txt").toString());
    settings.put("run.folder", dir.resolve("runs").toString());
    String model = "tuning=on model.gpt.layers=1 model.gpt.width=16 model.gpt.heads=2 ";
    String sizes = "model.context=" + CONTEXT + " model.batch=" + BATCH + " ";
    String length = "tokens=" + Math.round(passes * WINDOWS * CONTEXT) + " ";
    for (String setting : (model + sizes + length + more).strip().split(" ", -1)) {
      settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return RunBuilder.open(
        Request.of(TinyRuns.asStored(settings)).resolve(), DataUse.NEW, ReadProgress.NONE, _ -> {});
  }

  /** The windows that are in the model at the end of a run. */
  private List<String> windows(double passes, String more, Consumer<SimulatedRun> disturb)
      throws Exception {
    List<MarkingTrainer.Round> rounds = new ArrayList<>();
    try (RunParts parts = open(passes, more);
        SimulatedRun run = markingRun(parts, MarkingTrainer.zeros(parts), rounds)) {
      run.start();
      disturb.accept(run);
      return finish(run, rounds);
    }
  }

  private static SimulatedRun markingRun(
      RunParts parts, ServerState from, List<MarkingTrainer.Round> rounds) {
    return new SimulatedRun(
        parts,
        new RunMonitor(parts.config().tokens(), _ -> {}),
        null,
        HistoryListener.NONE,
        from,
        () -> new MarkingTrainer(parts, rounds),
        false);
  }

  private List<String> finish(SimulatedRun run, List<MarkingTrainer.Round> rounds) {
    run.run(() -> run.now() > 5000, _ -> {});
    assertThat(run.finished()).isTrue();
    run.end();
    FlatVector marks = run.model().vectors().get(ServerState.PARAMETERS);
    cut = rounds.stream().filter(round -> round.examples().size() < BATCH).count();
    return rounds.stream()
        .filter(round -> round.isIn(marks))
        .flatMap(round -> round.examples().stream())
        .toList();
  }
}
