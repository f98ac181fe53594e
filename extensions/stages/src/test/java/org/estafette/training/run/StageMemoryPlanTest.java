package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.LayerCosts;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Notices;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.engine.MappedModel;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.feature.stages.StageParts;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.Placement;
import org.estafette.training.memory.Saving;
import org.estafette.training.model.InitialModel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StageMemoryPlanTest {
  private static final long HELD = 100_000_000;
  private static final long PLENTY = Long.MAX_VALUE;

  @TempDir Path dir;
  private final List<String> notices = new ArrayList<>();

  /** A GPT of 10 million parameters, all of which are trained. */
  private RunParts gpt(String... more) throws IOException {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "model.gpt.layers", "12",
                "model.gpt.width", "256",
                "model.batch", "16",
                "workers.count", "1",
                "outer.rule", "sgd"));
    settings.addAll(List.of(more));
    return TinyRuns.parts(TinyRuns.text(dir), settings.toArray(String[]::new));
  }

  private RunParts placed(
      RunParts parts, int workers, boolean server, long bytes, Saving... allowed) {
    parts.close();
    return TinyRuns.fitted(
        parts.config(),
        new Placement(
            new WorkerChoice(workers, ""),
            server,
            false,
            0,
            Set.of(allowed),
            Set.of(allowed),
            false),
        new MemoryPlan.Machine(4, HELD, bytes == PLENTY ? PLENTY : bytes - HELD, 0, PLENTY, false),
        notices::add);
  }

  private long need(RunParts parts, int workers, boolean server) {
    try (RunParts placed = placed(parts, workers, server, PLENTY)) {
      return placed.memory().orElseThrow().bytes();
    }
  }

  @Test
  void theMachineHasAllStagesUnlessOthersCanJoin() throws IOException {
    try (RunParts alone = placed(gpt("stages.count", "4"), 1, true, PLENTY);
        RunParts open =
            placed(gpt("stages.count", "4", "gateway.enabled", "true"), 1, true, PLENTY);
        RunParts server = placed(gpt("stages.count", "4"), 0, true, PLENTY);
        RunParts usual = placed(gpt(), 1, true, PLENTY)) {
      assertThat(alone.localHosts().orElseThrow().count()).isEqualTo(4);
      assertThat(alone.memory().orElseThrow().lines()).anyMatch(l -> l.contains("stage 3"));
      assertThat(open.localHosts().orElseThrow().count()).isEqualTo(1);
      assertThat(server.localHosts().orElseThrow().count()).isZero();
      assertThat(server.memory().orElseThrow().lines()).noneMatch(l -> l.contains("stage"));
      assertThat(usual.localHosts()).isEmpty();
    }
  }

  @Test
  void aStageOfFourNeedsAboutAQuarterOfAWorker() throws IOException {
    try (RunParts parts = gpt("model.gpt.width", "768", "model.context", "128")) {
      long whole = TinyRuns.workerFootprint(parts, false).bytes();
      LayerCosts costs = ConfiguredStages.of(parts).costs();
      for (int stage = 0; stage < 4; stage++) {
        LayerRange range = new LayerRange(3 * stage, 3 * stage + 3);
        assertThat(costs.memory(range, stage, 4, false)).isBetween(whole / 5, whole * 5 / 16);
        assertThat(costs.memory(range, stage, 4, true))
            .isLessThan(costs.memory(range, stage, 4, false));
      }
    }
  }

  @Test
  void aCoordinatorOnWhichTheModelDoesNotFitIsAStageIfOthersCanJoin() throws IOException {
    long room = need(gpt(), 1, true) - 1;
    try (RunParts placed = placed(gpt("gateway.enabled", "true"), 1, true, room)) {
      assertThat(placed.localHosts().orElseThrow().count()).isEqualTo(1);
      assertThat(placed.memory().orElseThrow().bytes()).isLessThanOrEqualTo(room);
    }
    assertThatThrownBy(() -> placed(gpt(), 1, true, room))
        .hasMessageContaining("with --invite, which lets other machines take some of its layers");
    assertThatThrownBy(() -> placed(gpt("stages.count", "1"), 1, true, room))
        .hasMessageContaining("with --stages auto --invite, ");
    assertThatThrownBy(() -> placed(gpt(), 1, true, 2 * HELD)).hasMessageNotContaining("--invite");
    assertThatThrownBy(
            () -> placed(gpt("inner.gradient.source", "zo-sgd"), 1, true, room - 50 * 1000_000))
        .hasMessageNotContaining("--invite");
  }

  @Test
  void aNodeThatIsRefusedLearnsWhetherItCanBeAStage() throws IOException {
    long room = need(gpt(), 1, false) - 1;
    assertThat(helps(gpt(), room)).isTrue();
    assertThat(helps(gpt(), 2 * HELD)).isFalse();
    assertThat(helps(gpt("stages.count", "1"), room)).isFalse();
  }

  private boolean helps(RunParts parts, long room) {
    RunConfig config = parts.config();
    return StageParts.wouldHelp(
        config, catchThrowableOfType(ConfigException.class, () -> placed(parts, 1, false, room)));
  }

  @Test
  void stagesOnOneMachineThatDoNotFitAreRefusedWithTheWayOut() throws IOException {
    long room = need(gpt("stages.count", "2"), 1, true) - 100_000_000;
    assertThatThrownBy(() -> placed(gpt("stages.count", "2"), 1, true, room))
        .hasMessageContaining("the server and 2 stages need at least")
        .hasMessageEndingWith("let others join, with --invite");
  }

  @Test
  void aServerOnWhichTheBaseDoesNotFitStreamsItAndValidatesAlike() throws IOException {
    Path model = wideModel();
    double[] losses = new double[2];
    long room = PLENTY;
    for (int i = 0; i < 2; i++) {
      try (RunParts placed =
              placed(StagedRuns.open(dir, model, notices::add), 0, true, room, Saving.BASE);
          DeviceValidator validator = placed.javaEngine().newScorer()) {
        assertThat(placed.config().model().base()).isEmpty();
        assertThat(notices.stream().anyMatch(line -> line.contains("from disk"))).isEqualTo(i == 1);
        validator.load(placed.model().initialParameters());
        losses[i] = validator.measureBatch(0).score().loss();
        room = placed.memory().orElseThrow().bytes() - 1;
      }
    }
    assertThat(losses[1]).isCloseTo(losses[0], within(1e-5));
  }

  @Test
  void aStoredModelIsStreamedOnlyIfItDoesNotFit() throws IOException {
    ModelFolder folder = ModelFolder.open(StagedRuns.STORIES);
    for (String limit : List.of("auto", "1MB")) {
      try (RunParts parts =
              StagedRuns.open(
                  dir, folder.path(), _ -> {}, "compute.memory", limit, "model.lora.rank", "0");
          MappedModel weights =
              new MappedModel(folder, Optional.empty(), Notices.asLines(notices::add))) {
        parts.javaEngine().newScorer(weights).close();
        assertThat(notices).hasSize(limit.equals("auto") ? 0 : 1);
      }
    }
  }

  /** Of 50 MB, which is more than streaming holds. */
  private Path wideModel() throws IOException {
    String config =
        Files.readString(StagedRuns.STORIES.resolve("config.json"))
            .replaceFirst("(\"intermediate_size\": *)\\d+", "$1 12800");
    Layout layout = ModelArchitecture.parse(config).layout();
    Float32Vector weights = Float32Vector.allocate(layout.length());
    Random random = new Random(1);
    for (long i = 0; i < weights.length(); i++) {
      weights.set(i, random.nextFloat(-0.1f, 0.1f));
    }
    InitialModel.write(dir.resolve("wide"), layout, weights, config);
    return dir.resolve("wide");
  }

  @Test
  void aRunWithTooFewMicroBatchesSaysSo() throws IOException {
    for (String batch : List.of("2", "8")) {
      notices.clear();
      placed(
              StagedRuns.open(
                  dir,
                  StagedRuns.STORIES,
                  notices::add,
                  "stages.count",
                  "2",
                  "model.batch",
                  batch,
                  "data.pack-tokens",
                  "64"),
              1,
              true,
              PLENTY)
          .close();
      assertThat(notices.stream().anyMatch(line -> line.contains("only 2 micro-batches")))
          .isEqualTo(batch.equals("2"));
    }
  }
}
