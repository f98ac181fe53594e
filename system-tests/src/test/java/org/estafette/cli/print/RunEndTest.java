package org.estafette.cli.print;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.session.RecordedRun;
import org.estafette.actor.session.Resumption;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.server.Server;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.client.ManagementFile;
import org.estafette.cli.progress.Detail;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.training.checkpoint.HeartbeatFile;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a run says about its length and its loss when it ends, and what a resume makes of it. */
@Tag("system")
final class RunEndTest {
  @TempDir Path dir;

  private RunFolder folder() {
    return new RunFolder(dir.resolve("run"));
  }

  /** A step has 32 tokens. */
  private String simulate(String... settings) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("simulate", "--plain", "--out", folder().path().toString()));
    TinyRuns.settings(TinyRuns.text(dir), settings)
        .forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
    InProcessCli.Result result = InProcessCli.call(command.toArray(String[]::new));
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  @ParameterizedTest
  @CsvSource({"sgd, 0.75, true", "sgd, by-agreement, false", "adamw, 0.75, false"})
  void aGainShouldBeShownOnlyWhereItIsTrue(String rule, String weight, boolean shown)
      throws IOException {
    String said =
        simulate("outer.rule", rule, "outer.weight", weight, "workers.count", "2", "tokens", "250");
    // The first lines show it, and the summary does.
    assertThat(said.lines().filter(line -> line.contains("gain G")))
        .hasSize(shown ? 2 : 0)
        .allMatch(line -> line.endsWith("gain G = 1.50"));
    assertThat(Files.readString(folder().report()).contains("Gain G")).isEqualTo(shown);
    assertThat(folder().summary()).content().contains("\"gain\" : ");
  }

  @Test
  void wholeRoundsShouldNotLengthenARunWithoutAWord() throws IOException {
    assertThat(simulate("strategy", "gossip", "local-steps.count", "20", "tokens", "250"))
        .contains("250 tokens in 8 steps, but whole rounds of 20 steps make it at least 20")
        .contains("trained on 640 tokens instead of the planned 250: without a server");
    assertThat(folder().summary()).content().contains("\"planned_tokens\" : 250");
  }

  @Test
  void roundingUpToAStepShouldNeedNoWords() throws IOException {
    assertThat(simulate("local-steps.count", "20", "tokens", "250"))
        .contains("256 tokens in")
        .doesNotContain("instead of the planned", "whole rounds");
  }

  @Test
  void shouldSayWhoTookWhichShareOfTheSteps() throws IOException {
    assertThat(
            simulate("workers.count", "2", "workers.speeds", "[1, 0.25]", "local-steps.count", "4"))
        .containsPattern("steps     worker-0 [78]\\d\\.\\d %, worker-1 [12]\\d\\.\\d %\\R");
    assertThat(folder().summary()).content().contains("\"worker_steps\"");
  }

  @Test
  void aRunThatEndsShortShouldSayWhy() throws IOException {
    assertThat(simulate("strategy", "sync", "privacy.epsilon", "8", "privacy.noise", "1"))
        .contains("instead of the planned 12,800: the privacy budget does not cover another round");
  }

  @Test
  void aRunFromScratchThatDivergesShouldSaySoEverywhereAndRecommendNothing() throws IOException {
    String said = simulate("inner.rate", "3", "tokens", "3200", "evaluation.every", "0.2");

    assertThat(said)
        .containsSubsequence(
            "warning   the run is diverging", "warning   The model is worse than at the start")
        .doesNotContain(" generate ");
    Verdict verdict = Summary.read(folder().summary()).verdict();
    assertThat(verdict.recommended()).isEqualTo(Verdict.Recommended.NONE);
    assertThat(verdict.findings())
        .extracting(Verdict.Finding::kind)
        .containsExactly("worse-than-start");
    assertThat(folder().report()).content().contains("The model is worse than at the start");
  }

  @Test
  void aGoodRunShouldHaveNoFindings() throws IOException {
    assertThat(simulate("tokens", "3200")).contains(" generate ").doesNotContain("warning");
    assertThat(Summary.read(folder().summary()).verdict())
        .isEqualTo(new Verdict(Verdict.Recommended.LAST, List.of()));
  }

  @Test
  void aRunThatARewardEndsShouldSayThatItWasStopped() throws IOException {
    Path reward =
        Files.writeString(
            dir.resolve("my.py"),
            "def f(completions, trainer_state, **_):\n"
                + "    return [len(c) / (trainer_state.global_step < 3) for c in completions]");
    Path data =
        Files.write(
            dir.resolve("a.jsonl"),
            IntStream.range(0, 40).mapToObj("{\"prompt\": \"On day %d\"}"::formatted).toList());
    String model = PretrainedModelsTest.folder("stories260K").toString();
    List<String> command = new ArrayList<>(List.of("simulate", "--plain", "--model", model));
    command.addAll(List.of("--data", data.toString(), "--reward", reward + ":f"));
    command.addAll(List.of("--out", folder().path().toString()));
    command.addAll(List.of("--lora --workers 1 --batch 1 --group 2 --answer-tokens 3".split(" ")));
    command.addAll(List.of("--set", "local-steps.count=1"));

    InProcessCli.Result result = InProcessCli.call(command.toArray(String[]::new));

    assertThat(result.status()).isNotZero();
    assertThat(result.out()).contains("% of the training: a reward has failed. Resume it");
    assertThat(Summary.read(folder().summary()).verdict().findings())
        .extracting(Verdict.Finding::kind)
        .contains("stopped", "not-validated");
    assertThat(folder().report()).content().contains(">unfinished<", "The run was stopped after");
  }

  @Test
  void aServerThatTakesOverAtTheEndShouldKnowTheLoss() throws IOException {
    simulate("tokens", "640");
    double before = Summary.read(folder().summary()).finalLoss();
    RunConfig config =
        ConfigReader.recorded(folder().config(), ConfigReader.set(Map.of("tokens", "6400")));
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, _ -> {})) {
      StateCheckpoints checkpoints = RecordedRun.checkpoints(folder(), parts);
      Resumption from = Resumption.read(folder(), checkpoints, parts.budget(), _ -> {});
      try (RecordedRun run =
          RecordedRun.open(folder(), parts, checkpoints, from, _ -> {}, _ -> {})) {
        assertThat(run.finish(null, RunEnd.INTERRUPTED).finalLoss()).isEqualTo(before);
      }
    }
  }

  @Test
  void anActiveRunShouldNotBeResumed() throws IOException {
    simulate("tokens", "640");
    long pid = ProcessHandle.current().pid();
    new ManagementFile("1", "http://127.0.0.1:1", pid, null, "u", null).write(folder().path());
    Path checkpoints = folder().checkpoints();
    Files.createDirectories(checkpoints.resolve(ServerGenerations.FOLDER));
    HeartbeatFile.beat(checkpoints);
    String recorded = Files.readString(folder().config());
    try (ScheduledExecutorService server = Executors.newSingleThreadScheduledExecutor()) {
      var _ = server.scheduleAtFixedRate(() -> beat(checkpoints), 0, 20, TimeUnit.MILLISECONDS);
      InProcessCli.Result result =
          InProcessCli.call(
              "train", "--resume", "--out", folder().path().toString(), "--tokens", "1280");
      assertThat(result.status()).isEqualTo(2);
      assertThat(result.err()).contains("is still active", "stop --run");
    }
    assertThat(folder().config()).hasContent(recorded);
  }

  private static void beat(Path checkpoints) {
    try {
      HeartbeatFile.beat(checkpoints);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aRunThatWasKilledInItsLastValidationShouldBeResumedForItsResults() throws IOException {
    simulate("tokens", "640");
    String[] resume = {
      "train", "--resume", "--out", folder().path().toString(), "--set", "management.enabled=false"
    };
    assertThat(InProcessCli.call(resume).err()).contains("has finished");
    Summary whole = Summary.read(folder().summary());
    Files.delete(folder().summary());

    InProcessCli.Result result = InProcessCli.call(resume);

    assertThat(result.status()).as(result.err()).isZero();
    assertThat(Summary.read(folder().summary()))
        .extracting(Summary::tokens, Summary::validationLoss)
        .containsExactly(whole.tokens(), whole.validationLoss());
  }

  @Test
  void stepsOnOtherDataShouldBeCountedOverAResume() throws IOException {
    RunFolder folder = RunFolder.createAt(folder().path());
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir))) {
      folder.writeConfig(ConfigWriter.render(parts.config()));
      StateCheckpoints checkpoints = RecordedRun.checkpoints(folder, parts);
      RunMonitor first = new RunMonitor(parts.config().tokens(), _ -> {});
      push(first, 0, "laptop", true, 3);
      try (Server server = parts.servers().newServer(1, parts.model().initialParameters())) {
        assertThat(checkpoints.write(server.state(), first.counters()).resolve("run.json"))
            .as("what earlier releases parse strictly")
            .content()
            .doesNotContain("laptop");
      }
      Resumption from = Resumption.read(folder, checkpoints, parts.budget(), _ -> {});
      try (RecordedRun run = RecordedRun.open(folder, parts, checkpoints, from, _ -> {}, _ -> {})) {
        run.monitor().resume(96, 3, 3, 1);
        push(run.monitor(), 0, "mini", false, 15);
        push(run.monitor(), 1, "laptop", true, 2);
        run.finish(null, RunEnd.INTERRUPTED);
      }
      Summary summary = Summary.read(folder.summary());
      ByteArrayOutputStream said = new ByteArrayOutputStream();
      SummaryPrinter.print(
          new PrintStream(said, true, StandardCharsets.UTF_8),
          Detail.USUAL,
          folder,
          parts.config(),
          summary,
          null);

      assertThat(summary.otherDataSteps()).isEqualTo(Map.of("laptop", 5L));
      assertThat(said.toString(StandardCharsets.UTF_8))
          .contains(
              "5 of 20 steps (25.0 %) were not on the run's data, but on the --data of laptop",
              "  trained   ")
          .doesNotContain("Local-SGD", "staleness", "gain G");
    }
  }

  private static void push(RunMonitor monitor, int slot, String host, boolean ownData, int steps) {
    PeerId worker = PeerId.worker(slot);
    monitor.machines().registered(worker, new WorkerMachine(host, "1 core", "TLS", ownData, false));
    monitor.decided(
        1,
        new Decision.Applied(
            new Header(1, worker, 1, 1, 1, 0, 1),
            new RoundReport(steps, 32L * steps, 1, 2, 0),
            0,
            1,
            1,
            false));
  }
}
