package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.memory.MemoryNeed;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.Placement;
import org.estafette.training.memory.Saving;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real parts, which allocate nothing until they train, on machines that are made up. */
final class MemoryPlanTest {
  private static final Path STORIES = PretrainedModelsTest.folder("stories260K");
  private static final long HELD = 100_000_000;
  private static final long PLENTY = Long.MAX_VALUE;

  @TempDir Path dir;

  private RunParts parts() throws IOException {
    return TinyRuns.parts(
        TinyRuns.text(dir),
        "model.gpt.layers",
        "8",
        "model.gpt.width",
        "64",
        "model.context",
        "32",
        "model.batch",
        "8");
  }

  private static Placement placement(int workers, boolean processes, Saving... allowed) {
    return new Placement(
        new WorkerChoice(workers, ""),
        true,
        processes,
        0,
        Set.of(allowed),
        Set.of(Saving.values()),
        false);
  }

  @Test
  void aNodeThatMayBeAskedToValidateShouldCountItsScorer() throws IOException {
    WorkerChoice two = new WorkerChoice(2, "");
    Placement plain = new Placement(two, false, false, 0, Set.of(), Set.of(), false);
    Placement asked = new Placement(two, false, false, 0, Set.of(), Set.of(), true);

    long more =
        estimate(asked, cpu(PLENTY)).need().host() - estimate(plain, cpu(PLENTY)).need().host();

    try (RunParts parts = parts()) {
      long model = parts.exchange().setup().vectorBytes();
      assertThat(more)
          .isGreaterThan(model)
          .isEqualTo(model + parts.engine().memory().scorer().bytes());
    }
  }

  private static RunParts placed(RunParts parts, Placement placement, MemoryPlan.Machine machine) {
    try (parts) {
      return TinyRuns.fitted(parts.config(), placement, machine, _ -> {});
    }
  }

  private static MemoryPlan.Machine cpu(long bytes) {
    return new MemoryPlan.Machine(4, HELD, bytes - HELD, 0, PLENTY, false);
  }

  private MemoryEstimate estimate(Placement placement, MemoryPlan.Machine machine)
      throws IOException {
    try (RunParts placed = placed(parts(), placement, machine)) {
      return placed.memory().orElseThrow();
    }
  }

  @Test
  void streamsToOtherMachinesCountOnlyIfTheseCanJoin() throws IOException {
    try (RunParts local = TinyRuns.parts(TinyRuns.text(dir));
        RunParts open = TinyRuns.parts(TinyRuns.text(dir), "cluster.host", "\"192.0.2.1\"")) {
      assertThat(local.exchange().footprint(0, 8).bytes())
          .isLessThan(open.exchange().footprint(0, 8).bytes());
    }
  }

  @Test
  void aRefusalSuggestsFewerThreadsWhereTheyAreWhatDoesNotFit() throws IOException {
    long onFour = estimate(placement(1, false), cpu(PLENTY)).bytes();
    MemoryPlan.Machine large = new MemoryPlan.Machine(64, HELD, onFour - HELD, 0, PLENTY, false);
    assertThatThrownBy(() -> estimate(placement(1, false), large))
        .hasMessageContaining("it would fit with --threads 4");
  }

  @Test
  void aRunWithOneByteTooFewTakesSmallerBatchesAndRecordsNoChange() throws IOException {
    long full = estimate(placement(2, false), cpu(PLENTY)).bytes();
    assertThat(estimate(placement(2, false), cpu(full)).bytes()).isEqualTo(full);
    try (RunParts placed = placed(parts(), placement(2, false, Saving.BATCH), cpu(full - 1))) {
      assertThat(placed.memory().orElseThrow().bytes()).isLessThan(full);
      assertThat(placed.config().model().batch()).isEqualTo(8);
      try (RunParts unplaced = parts()) {
        assertThat(TinyRuns.workerFootprint(placed, false).bytes())
            .isLessThan(TinyRuns.workerFootprint(unplaced, false).bytes());
      }
    }
  }

  @Test
  void childProcessesInheritTheSmallerBatches() throws IOException {
    long full = estimate(placement(2, true), cpu(PLENTY)).bytes();
    assertThat(full).isGreaterThan(estimate(placement(2, false), cpu(PLENTY)).bytes() + 2 * HELD);
    try (RunParts placed = placed(parts(), placement(2, true, Saving.BATCH), cpu(full - 1))) {
      assertThat(placed.config().model().batch()).isEqualTo(4);
      assertThat(placed.config().model().stepBatch()).isEqualTo(8);
    }
  }

  @Test
  void aSmallerBaseIsRecordedForNodesAndResumes() throws IOException {
    RunConfig config =
        ConfigReader.read(
            null,
            TinyRuns.settings(
                TinyRuns.text(dir),
                "model.kind",
                "pretrained",
                "model.pretrained.config",
                ConfigUtil.quoteString(Files.readString(STORIES.resolve("config.json"))),
                "model.init",
                STORIES.toString(),
                "data.tokenizer",
                STORIES.toString(),
                "data.cache",
                dir.resolve("cache").toString(),
                "model.lora.rank",
                "2"));
    long room = PLENTY;
    for (String format : List.of("auto", "q8_0", "q4_0")) {
      List<String> notices = new ArrayList<>();
      try (RunParts placed =
          TinyRuns.fitted(config, placement(1, false, Saving.BASE), cpu(room), notices::add)) {
        RunConfig node =
            ConfigReader.joined(ConfigWriter.renderForNodes(placed.config()), Settings.NONE);
        assertThat(node.source().getString("estafette.model.base")).isEqualTo(format);
        assertThat(notices.stream().anyMatch(line -> line.contains("quantized to " + format)))
            .isEqualTo(room != PLENTY);
        room = placed.memory().orElseThrow().bytes() - 1;
      }
    }
  }

  @Test
  void whatTheUserSetAndTheBaseOfARunThatHasBegunAreLeftAlone() {
    RunConfig open = ConfigReader.read(null, Map.of());
    assertThat(Saving.allowed(open, true, true))
        .containsExactly(Saving.WORKERS, Saving.BATCH, Saving.RECOMPUTE, Saving.BASE);
    assertThat(
            Saving.allowed(ConfigReader.read(null, Map.of("model.accumulate", "2")), false, false))
        .containsExactly(Saving.RECOMPUTE);
    RunConfig set =
        ConfigReader.read(
            null,
            Map.of("model.recompute", "false", "model.base", "bfloat16", "strategy", "gossip"));
    assertThat(
            Saving.allowed(set.with(ConfigReader.set(Map.of("model.accumulate", "1"))), true, true))
        .isEmpty();
  }

  @Test
  void theReferenceOfPreferencesCountsOnceInEachJvm() throws IOException {
    String pair = "{\"prompt\": \"Why?\", \"chosen\": \"Yes\", \"rejected\": \"No\"}\n";
    Path pairs = Files.writeString(dir.resolve("pairs.jsonl"), pair.repeat(30));
    for (int jvms : new int[] {1, 3}) {
      RunParts parts =
          StagedRuns.open(
              dir, STORIES, _ -> {}, "model.lora.rank", "0", "data.path", pairs.toString());
      double megabytes = jvms * Float.BYTES * parts.model().layout().length() / 1e6;
      try (RunParts placed = placed(parts, placement(2, jvms > 1), cpu(PLENTY))) {
        assertThat(placed.memory().orElseThrow().lines())
            .anyMatch(
                line -> line.contains(String.format(Locale.ROOT, " %.1f MB  loss ", megabytes)));
      }
    }
  }

  /** What a worker holds that trains on chats of 30 to 128 tokens. */
  private long workerOnChats(int context, int packTokens, String... more) throws IOException {
    List<String> settings = new ArrayList<>(List.of(more));
    settings.addAll(
        List.of(
            "model.batch",
            "1",
            "model.context",
            "" + context,
            "data.pack-tokens",
            "" + packTokens));
    try (RunParts parts = StagedRuns.open(dir, STORIES, _ -> {}, settings.toArray(String[]::new))) {
      return parts.engine().memory().worker().bytes();
    }
  }

  @Test
  void aContextThatTheStepsLeaveEmptyCostsAWorkerNothing() throws IOException {
    assertThat(workerOnChats(512, 128))
        .isEqualTo(workerOnChats(128, 128))
        .isLessThan(workerOnChats(512, 512));
  }

  @Test
  void anExampleThatIsLongerThanAStepHasRoom() throws IOException {
    assertThat(workerOnChats(512, 2)).isEqualTo(workerOnChats(512, 30));
  }

  @Test
  void aTransformHasTheWholeContext() throws IOException {
    String[] noise = {"data.transform", "token-noise"};
    assertThat(workerOnChats(512, 128, noise)).isEqualTo(workerOnChats(512, 512, noise));
  }

  @Test
  void aRefusalNamesTheNumberOfWorkersThatFits() throws IOException {
    long two = estimate(placement(2, false), cpu(PLENTY)).bytes();
    assertThatThrownBy(() -> estimate(placement(4, false), cpu(two)))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith("4 workers and the server need at least ")
        .hasMessageContaining("available); it would fit with --workers 2");
  }

  @Test
  void aGpuHoldsItsOwnWorkersOnlyAndIsCheckedByItself() throws IOException {
    MemoryNeed one =
        estimate(placement(1, false), new MemoryPlan.Machine(4, HELD, PLENTY, 1, PLENTY, false))
            .need();
    MemoryPlan.Machine two = new MemoryPlan.Machine(4, HELD, PLENTY, 2, one.gpu(), false);
    assertThat(one.host() + one.gpu())
        .isEqualTo(estimate(placement(1, false), cpu(PLENTY)).bytes());
    assertThat(estimate(placement(2, false), two).need().gpu()).isEqualTo(one.gpu());
    assertThatThrownBy(() -> estimate(placement(3, false), two))
        .hasMessageContaining("on a GPU (expected at most")
        .hasMessageContaining("--workers 2");
  }

  @Test
  void eachChildProcessTakesRoomOnTheGpu() throws IOException {
    MemoryPlan.Machine gpu = new MemoryPlan.Machine(4, HELD, PLENTY, 1, PLENTY, false);
    assertThat(estimate(placement(2, true), gpu).need().gpu())
        .isEqualTo(estimate(placement(2, false), gpu).need().gpu() + 2 * DeviceCosts.PROCESS);
  }

  @Test
  void anOversizedModelIsRefusedWithoutAllocatingIt() throws IOException {
    RunParts huge =
        TinyRuns.parts(TinyRuns.text(dir), "model.gpt.width", "32768", "model.gpt.layers", "400");
    assertThatThrownBy(
            () -> placed(huge, placement(1, false, Saving.values()), cpu(8_000_000_000L)))
        .isInstanceOf(ConfigException.class)
        .hasMessageMatching(
            "1 worker and the server need at least [0-9,.]+ GB of memory \\(expected at"
                + " most the 8.00 GB available\\); with these settings, a model of about \\d+"
                + " million parameters would fit");
  }

  @Test
  void sharedMemoryIsNotOfferedTwice() throws IOException {
    MemoryNeed apart =
        estimate(placement(1, false), new MemoryPlan.Machine(4, HELD, PLENTY, 1, PLENTY, false))
            .need();
    long both = apart.host() + apart.gpu() - HELD;
    assertThat(
            estimate(placement(1, false), new MemoryPlan.Machine(4, HELD, both, 1, PLENTY, true))
                .need()
                .gpu())
        .isEqualTo(apart.gpu());
    assertThatThrownBy(() ->
            estimate(
                placement(1, false), new MemoryPlan.Machine(4, HELD, both - 1, 1, PLENTY, true)))
        .isInstanceOf(ConfigException.class);
  }
}
