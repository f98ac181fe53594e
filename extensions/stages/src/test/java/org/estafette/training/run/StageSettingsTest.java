package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.training.run.StageMembers.members;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.reference.Resumed;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.feature.stages.StagesSection;
import org.estafette.training.feed.DataUse;
import org.estafette.training.machine.WorkerChoice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StageSettingsTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          stages.count=5                               | the model has 4 layers
          stages.layers=[1,2]                          | adds up to 3 (expected the model's 4
          stages.layers=[4]                            | a number for each of 2 to 64 stages
          stages.layers=[1,1,2]                        | with stages.count = 2
          stages.micro-batch=3                         | at most the 2 sequences of a step
          stages.schedule=flash                        | did you mean flush?
          strategy=gossip                              | in a run without a server
          model.kind=process                           | only your program knows the layers
          model.kind=mlp data.kind=mixture             | model.kind = mlp cannot be divided
          inner.gradient.source=zo-sgd                   | inner.gradient.source estimates
          inner.optimizer=newton strategy=sync         | takes further gradients of the whole model
          files.serve-data=false gateway.enabled=true  | keeps its data on the coordinator
          exchange.on-device=true                      | exchange.on-device = false
          """)
  void whatAChainCannotDoIsRefusedWithTheReason(String settings, String reason) {
    List<String> all = new ArrayList<>(List.of("model.gpt.layers", "4", "stages.count", "2"));
    all.addAll(List.of(settings.split("[ =]")));
    assertThatThrownBy(() -> TinyRuns.parts(TinyRuns.text(dir), all.toArray(String[]::new)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void preferencesAreRefused() throws IOException {
    StringBuilder pairs = new StringBuilder();
    for (int i = 0; i < 30; i++) {
      pairs.append("{\"prompt\": \"" + i + "\", \"chosen\": \"Yes\", \"rejected\": \"No\"}\n");
    }
    String data = Files.writeString(dir.resolve("pairs.jsonl"), pairs).toString();
    assertThatThrownBy(() ->
            StagedRuns.open(
                dir, StagedRuns.STORIES, _ -> {}, "stages.count", "2", "data.path", data))
        .hasMessageContaining("the loss dpo with --stages 2");
  }

  @Test
  void layersByHandGiveTheNumberOfStages() {
    RunConfig config = ConfigReader.read(null, Map.of("stages.layers", "[3, 1]"));
    assertThat(StagesSection.of(config).count()).isEqualTo(2);
    assertThat(StagesSection.of(config).layers())
        .containsExactly(new LayerRange(0, 3), new LayerRange(3, 4));
    assertThat(
            config
                .with(ConfigReader.set(Map.of("stages.count", "1")))
                .section(StagesSection.class)
                .fixed())
        .isFalse();
  }

  @Test
  void aChainIsTunedAsOneWorkerAndNodesGetTheSameChoices() {
    Map<String, String> set =
        Map.of("stages.count", "4", "stages.schedule", "stash", "workers.count", "1");
    RunConfig config = ConfigReader.read(null, set);
    RunConfig node = ConfigReader.joined(ConfigWriter.renderForNodes(config), Settings.NONE);
    for (RunConfig run : List.of(config, node)) {
      assertThat(run.inner().optimizer().name()).isEqualTo("muon");
      assertThat(run.localSteps().count()).isEqualTo(8);
      assertThat(run.exchange().overlap()).isEqualTo(ExchangeSection.Overlap.OFF);
    }
    RunConfig unset = ConfigReader.read(null, Map.of("stages.count", "4"));
    assertThat(WorkerChoice.ofCoordinator(unset).count()).isEqualTo(1);
  }

  private static RunConfig fineTune(String settings) {
    Map<String, String> all = new HashMap<>();
    String usual = "stages.count=2 workers.count=1 model.fine-tuning=true model.lora.rank=4";
    for (String setting : (usual + " model.batch=1 " + settings).split(" ", -1)) {
      String[] parts = setting.split("=", 2);
      all.put(parts[0], parts[1]);
    }
    return ConfigReader.read(null, all);
  }

  private static String pipeline(RunConfig config) {
    StagesSection stages = StagesSection.of(config);
    return stages.schedule().name() + " " + stages.microBatch() + " " + config.localSteps().count();
  }

  @ParameterizedTest
  @CsvSource({
    "seed=1, stash 1 32",
    "stages.schedule=stash, stash 1 32",
    "local-steps.count=10, stash 1 10",
    "model.context=100 tokens=6000, stash 1 15",
    "model.context=100 tokens=2000, stash 1 8",
    "gateway.enabled=true, stash 1 32",
    "model.batch=8 stages.count=3, stash 1 32",
    "model.batch=4 model.accumulate=2, flush 0 8",
    "stages.schedule=flush, flush 0 8",
    "local-steps.count=2, flush 0 2",
    "workers.count=2, flush 0 1",
    "model.lora.rank=0, flush 0 8"
  })
  void smallStepsOfAdaptersFollowEachOtherThroughAChainThatIsAlone(
      String settings, String expected) {
    RunConfig config = fineTune(settings);
    RunConfig node = ConfigReader.joined(ConfigWriter.renderForNodes(config), Settings.NONE);

    assertThat(pipeline(config)).isEqualTo(expected);
    assertThat(StagesSection.of(node)).isEqualTo(StagesSection.of(config));
  }

  /** A fine-tune whose steps are one sequence, in a chain that nodes can join. */
  private RunParts invited(String... more) throws IOException {
    String usual =
        "tuning=on model.fine-tuning=true model.batch=1 local-steps.count=8 stages.count=2"
            + " gateway.enabled=true";
    List<String> all = new ArrayList<>(List.of(usual.split("[ =]")));
    all.addAll(List.of(more));
    return StagedRuns.open(dir, StagedRuns.STORIES, _ -> {}, all.toArray(String[]::new));
  }

  @Test
  void aChainThatIsShortOfMemoryCutsItsStepsAndNeedsNoMoreThanWithAFlush() throws IOException {
    try (RunParts tuned = invited();
        RunParts flushed = invited("stages.schedule", "flush");
        RunParts whole = invited("stages.micro-batch", "1")) {
      ConfiguredStages stages = ConfiguredStages.of(tuned);
      assertThat(StagesSection.of(tuned.config()).schedule().name()).isEqualTo("stash");
      assertThat(stages.plan(1, members(2, 5), false).microBatches()).isEqualTo(1);
      assertThat(stages.plan(1, members(2, 5), true).microBatches()).isGreaterThan(2);
      assertThat(ConfiguredStages.of(whole).plan(1, members(2, 5), true).microBatches())
          .isEqualTo(1);
      RunConfig resumed = Resumed.of(tuned.config());
      assertThat(StagesSection.isMicroBatchChosen(resumed.settings())).isTrue();
      for (int stage = 0; stage < 2; stage++) {
        LayerRange layers = members(2, 5).get(stage).layers();
        assertThat(stages.costs().memory(layers, stage, 2, true))
            .isLessThanOrEqualTo(
                ConfiguredStages.of(flushed).costs().memory(layers, stage, 2, true));
      }
    }
  }

  @Test
  void aLoneSurvivorThatIsShortOfMemoryTakesNoLargerMicroBatches() throws IOException {
    try (RunParts parts = invited("model.batch", "4")) {
      assertThat(ConfiguredStages.of(parts).plan(1, members(5), true).microBatch()).isEqualTo(1);
    }
  }

  @Test
  void aResumedChainKeepsItsScheduleUnlessItIsGivenAnother() throws IOException {
    Path file = dir.resolve("config.conf");
    Files.writeString(file, ConfigWriter.render(fineTune("stages.schedule=flush")));
    assertThat(pipeline(ConfigReader.recorded(file, ConfigReader.set(Map.of("seed", "1")))))
        .isEqualTo("flush 0 8");

    Files.writeString(file, ConfigWriter.render(fineTune("seed=1")));
    assertThat(pipeline(ConfigReader.recorded(file, ConfigReader.set(Map.of("seed", "1")))))
        .isEqualTo("stash 1 32");
    assertThat(
            pipeline(
                ConfigReader.recorded(file, ConfigReader.set(Map.of("stages.schedule", "flush")))))
        .isEqualTo("flush 0 8");
  }

  @Test
  void stashingBringsNadamInPlaceOfAdamWUnlessThatIsNamed() throws IOException {
    Path file =
        Files.writeString(
            dir.resolve("a.conf"),
            "estafette { tuning = off, stages { count = 2, schedule = stash } }");
    assertThat(optimizer(file, Map.of())).isEqualTo("nadam");
    assertThat(optimizer(file, Map.of("inner.optimizer", "adamw"))).isEqualTo("adamw");
    assertThat(optimizer(file, Map.of("stages.count", "1"))).isEqualTo("adamw");
    assertThat(optimizer(file, Map.of("tuning", "on"))).isEqualTo("muon");
    Map<String, String> rate =
        Map.of("stages.count", "2", "stages.schedule", "stash", "inner.rate", "0.001");
    assertThat(ConfigReader.read(null, rate).inner().optimizer().name()).isEqualTo("muon");
  }

  private static String optimizer(Path file, Map<String, String> settings) {
    return ConfigReader.read(file, settings).inner().optimizer().name();
  }

  @Test
  void aModelCanBeMeasuredWithoutTheScheduleOfItsStages() throws Exception {
    RunConfig config =
        ConfigReader.read(
            null,
            TinyRuns.settings(
                TinyRuns.text(dir),
                "model.gpt.layers",
                "2",
                "stages.count",
                "2",
                "stages.schedule",
                "com.example.NotHere"));
    try (RunParts parts =
            RunBuilder.open(config, new DataUse.Measured(false), ReadProgress.NONE, _ -> {});
        var scorer = parts.engine().newScorer()) {
      scorer.load(parts.model().initialParameters());
      assertThat(scorer.score(1).loss()).isPositive();
      assertThatThrownBy(() -> ConfiguredStages.find(parts))
          .hasMessageContaining("com.example.NotHere");
    }
  }
}
