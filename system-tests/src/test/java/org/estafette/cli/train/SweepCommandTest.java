package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.InProcessCli.Result;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.platform.Platform;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.sweep.SweepFolder;
import org.estafette.training.sweep.Trial;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code estafette sweep}. Signals and real trials are in acceptance/test_sweep.py. */
@Tag("system")
final class SweepCommandTest {
  private static final String CONFIGURATION =
      """
      estafette {
        recipe = async-local-sgd
        tokens = 1280
        local-steps.count = 2
        inner { optimizer = sgd, clip = 0 }
        model { kind = mlp, batch = 16, mlp.hidden = [8] }
        data { kind = mixture, mixture = async-local-sgd-small }
        evaluation { every = 1, batches = 8 }
      }
      """;
  private static final String RATES = "--range=inner.rate=0.0001,0.3,1e30";

  @TempDir static Path dir;
  private static Path conf = Path.of("");
  private static Path done = Path.of("");
  private static Result first = new Result(-1, "", "");

  @BeforeAll
  static void search() throws IOException {
    conf = Files.writeString(dir.resolve("small.conf"), CONFIGURATION);
    done = dir.resolve("done");
    first = sweep(done, conf.toString(), RATES, "--time", "1h");
  }

  private static Result sweep(Path folder, String... more) {
    List<String> args = new ArrayList<>(List.of("sweep", "--out", folder.toString()));
    args.addAll(List.of(more));
    return InProcessCli.call(args.toArray(String[]::new));
  }

  private static List<Trial> trials() throws IOException {
    try (SweepFolder folder = SweepFolder.open(done)) {
      return folder.trials();
    }
  }

  private static Trial at(String rate) throws IOException {
    return trials().stream().filter(t -> t.values().containsValue(rate)).findFirst().orElseThrow();
  }

  @Test
  void shouldRecordADivergedTrialAndKeepOnlyTheBestModel() throws IOException {
    assertThat(first.status()).as(first.err()).isZero();
    assertThat(at("1e30").state()).isEqualTo(Trial.State.DIVERGED);
    assertThat(first.out()).contains("trial " + at("0.3").number() + ": inner.rate=0.3");
    assertThat(done.resolve("trials/" + at("0.3").number() + "/checkpoints")).isNotEmptyDirectory();
    assertThat(done.resolve("trials/" + at("0.0001").number()).toFile().list())
        .containsExactlyInAnyOrder("config.conf", "metrics.jsonl", "summary.json");
    assertThat(done.resolve("trials.csv")).content().contains(",diverged,1e30,,,,");
    assertThat(done.resolve("report.html")).content().contains("data-figure=1", "no result");
  }

  @Test
  void theBestConfigurationShouldGiveTheBestTrialAgain() throws IOException {
    Path run = dir.resolve("again");
    Result again =
        InProcessCli.call(
            "simulate", done.resolve("best.conf").toString(), "--out", run.toString());
    assertThat(again.status()).as(again.err()).isZero();
    // This JVM may have other kernels than a trial's.
    assertThat(Summary.read(run.resolve("summary.json")).validationLoss())
        .isCloseTo(at("0.3").validationLoss(), within(1e-4));
  }

  @Test
  void aLargerBudgetShouldAddTrialsAndRunNoneTwice() throws IOException {
    List<Trial> before = trials();
    Result more = sweep(done, conf.toString(), RATES, "--resume", "--trials", "40", "--json");
    assertThat(more.status()).as(more.err()).isZero();
    assertThat(more.out()).contains("\"trials\" : 40", "\"expected_best\"");
    assertThat(trials()).hasSize(40).startsWith(before.toArray(Trial[]::new));
    assertThat(trials()).filteredOn(t -> t.realSeconds() > 0).hasSize(3);
  }

  @Test
  void shouldRefuseToResumeWithOtherSettings() throws IOException {
    Path edited =
        Files.writeString(dir.resolve("edited.conf"), CONFIGURATION.replace("1280", "2560"));
    for (String change :
        List.of("--seed=2", "--real", "--range=inner.rate=1,2", edited.toString())) {
      Result refused = sweep(done, "--resume", change);
      assertThat(refused.status()).as(change).isEqualTo(ExitStatus.USAGE.code());
      assertThat(refused.err()).contains("only --trials and --time");
    }
    assertThat(sweep(done, RATES).err()).contains("add --resume");
  }

  @Test
  void shouldRefuseToRankLossesOnOtherText() throws IOException {
    Path folder = dir.resolve("changed");
    Path text = Files.writeString(dir.resolve("text.txt"), "A tale of two texts.\n".repeat(500));
    Result begun =
        sweep(
            folder,
            "--data=" + text,
            "--tokens=64",
            "--context=8",
            "--workers=1",
            "--set=model.gpt.layers=1",
            "--set=model.gpt.width=16",
            "--set=evaluation.sample=0",
            "--range=inner.rate=0.001..0.01",
            "--trials=1");
    assertThat(begun.status()).as(begun.err()).isZero();

    Files.writeString(text, "Some other words.\n".repeat(500));
    Result resumed = sweep(folder, "--resume", "--trials=2");
    assertThat(resumed.status()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(resumed.err()).contains("had other data", "text.txt", "begin a new sweep");
    assertThat(folder.resolve("trials.jsonl")).content().hasLineCount(1);
  }

  @Test
  @Tag("nightly")
  void shouldRefuseToRankScoresOfAnotherFunction() throws IOException {
    Path folder = dir.resolve("judged");
    String function = "def mark(completions, **_):\n    return [1.0] * len(completions)\n";
    Path judge = Files.writeString(dir.resolve("judge.py"), function);
    Path chats =
        Files.write(
            dir.resolve("chats.jsonl"),
            IntStream.range(0, 6)
                .mapToObj(i -> "{\"prompt\": \"" + i + "?\", \"completion\": \"A.\"}")
                .toList());
    Result begun =
        sweep(
            folder,
            "--model=" + PretrainedModelsTest.folder("stories260K"),
            "--data=" + chats,
            "--epochs=1",
            "--score=" + judge + ":mark",
            "--range=inner.rate=0.001..0.01",
            "--trials=1");
    assertThat(begun.status()).as(begun.err()).isZero();

    Files.writeString(judge, function.replace("1.0", "0.0"));
    assertThat(sweep(folder, "--resume", "--trials=2").err()).contains("judge.py has changed");
    Files.writeString(judge, function);
    assertThat(sweep(folder, "--resume", "--trials=2").status()).isZero();
  }

  private static Path experiment(String block) throws IOException {
    return Files.writeString(
        dir.resolve("experiment.conf"), CONFIGURATION + "experiment { " + block + " }");
  }

  @Test
  void moreSeedsShouldAddOnlyTheirOwnTrialsToAnExperiment() throws Exception {
    Path folder = dir.resolve("experiment");
    String variants = "variants { slow { inner.rate = 0.0001 }, fast { inner.rate = 0.3 } }, ";
    Result begun = sweep(folder, experiment(variants + "seeds = 1").toString());
    assertThat(begun.out()).as(begun.err()).contains("one seed ranks nothing");
    String first = Files.readString(folder.resolve("trials.jsonl"));

    assertThat(folder.resolve("trials/1/checkpoints")).isNotEmptyDirectory();
    String curves = Files.readString(folder.resolve("curves.csv"));
    Platform.current().files().deleteTree(folder.resolve("trials"));
    Path file = experiment(variants + "seeds = 2");
    assertThat(sweep(folder, file.toString(), "--resume").out())
        .containsPattern("1 +fast +best mean");
    assertThat(folder.resolve("trials.csv"))
        .content()
        .contains("2,finished,fast,1," + at("0.3").validationLoss());
    assertThat(folder.resolve("trials.jsonl")).content().startsWith(first).hasLineCount(4);
    assertThat(folder.resolve("curves.csv"))
        .content()
        .startsWith(curves)
        .contains("4,finished,fast,2,");
    assertThat(folder.resolve("best.conf")).content().startsWith("# Trial 2 ");

    for (String other : List.of(variants + "seeds = 1", "variants.slow {}, seeds = 2")) {
      assertThat(sweep(folder, "--resume", experiment(other).toString()).err())
          .contains("only more seeds");
    }
    assertThat(sweep(folder, "--resume", "--trials=9").err()).contains("for an experiment");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          iner.rate = 1                    | did you mean
          grid.inner.rate = [0.1, -1]      | inner.rate=-1
          mailbox = org.example.Missing    | org.example.Missing
          outer.rule = org.example.Missing | org.example.Missing
          faults { enabled = true, plan = absent } | absent
          workers.count = 3                | --workers is given
          """)
  void aMistakeInALaterVariantShouldBeRefusedBeforeTheFirstTrial(String keys, String message)
      throws IOException {
    Path folder = dir.resolve("mistaken");
    Path file = experiment("variants { good {}, bad { " + keys + " } }");
    Result result = sweep(folder, file.toString(), "--workers=2");
    assertThat(result.status()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(result.err()).contains("variant bad", message);
    assertThat(folder).doesNotExist();
  }

  @Test
  void shouldRefuseAFolderThatIsInUse() throws IOException {
    try (var _ = SweepFolder.open(done)) {
      assertThat(sweep(done, "--resume").err()).contains("in use by another");
    }
  }

  @Test
  void shouldCheckAllBeforeItMakesAFolder() {
    Path folder = dir.resolve("never");
    assertThat(sweep(folder).err()).contains("without --range");
    assertThat(sweep(folder, "--range=iner.rate=1,2").err()).contains("did you mean");
    assertThat(sweep(folder, "--range=workers.count=1..4", "--workers=2").err())
        .contains("either a range or a value");
    assertThat(sweep(folder, RATES, "--time=soon").err()).contains("--time soon");
    assertThat(sweep(folder, RATES, "--trials=0").err()).contains("--trials 0");
    assertThat(sweep(folder, "--resume").err()).contains("no sweep has begun");
    assertThat(folder).doesNotExist();
  }

  @Test
  @Tag("nightly")
  void missingDataShouldEndTheSweepAndLeaveItsFolderEmpty() {
    Path folder = dir.resolve("no-data");
    Result result = sweep(folder, RATES, "--data", dir.resolve("missing.txt").toString());
    assertThat(result.status()).isEqualTo(ExitStatus.DATA.code());
    assertThat(result.err()).contains("missing.txt");
    assertThat(folder).isEmptyDirectory();
  }
}
