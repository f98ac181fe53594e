package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.cli.InProcessCli.Result;
import org.estafette.cli.process.ExitStatus;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class TableCommandsTest {
  private static final Path TABLES = InProcessCli.ROOT.resolve("docs/data/tables");
  private static final Path BOTH = TABLES.resolve("both.csv");

  @TempDir static Path shared;
  @TempDir Path folder;

  /** A run whose data is gone. */
  private static Path trained() {
    return shared.resolve("run");
  }

  @BeforeAll
  static void train() throws IOException {
    Path copy = Files.copy(BOTH, shared.resolve("copy.csv"));
    ok(simulate(copy, trained(), "--tokens", 3200));
    Files.delete(copy);
  }

  private static Result call(Object... words) {
    return InProcessCli.call(Arrays.stream(words).map(String::valueOf).toArray(String[]::new));
  }

  private static Result simulate(Path data, Path run, Object... more) {
    Stream<Object> words =
        Stream.of("simulate", "--plain", "--data", data, "--label", "outcome", "--out", run);
    return call(Stream.concat(words, Arrays.stream(more)).toArray());
  }

  private static Result ok(Result result) {
    assertThat(result.status()).as(result.err()).isZero();
    return result;
  }

  private static String refused(Result result) {
    assertThat(result.status())
        .as(result.err())
        .isIn(ExitStatus.USAGE.code(), ExitStatus.DATA.code());
    return result.err();
  }

  private static String schema(Path run) throws IOException {
    return Files.readString(CheckpointLocator.open(run).folder().resolve("table.json"));
  }

  @Test
  void predictionsNeedNoTrainingDataAndAreAsOftenRightAsEvaluateSays() throws IOException {
    List<String> rows = ok(call("predict", trained(), BOTH)).out().lines().skip(1).toList();
    String report = ok(call("evaluate", trained(), "--data", BOTH, "--json")).out();

    long right = rows.stream().filter(row -> row.matches(".*,(\\w+),\\1,[0-9.]+,[0-9.]+")).count();
    double accuracy = new ObjectMapper().readTree(report).get("validation_accuracy").asDouble();
    assertThat(rows).hasSize(300);
    assertThat(right).isGreaterThan(240).isEqualTo(Math.round(300 * accuracy));
  }

  @Test
  void predictDoesNotOverwriteItsTable() throws IOException {
    Path table = Files.copy(BOTH, folder.resolve("new.csv"));

    assertThat(refused(call("predict", trained(), table, "--out", table))).contains("table itself");
    assertThat(table).hasSameBinaryContentAs(BOTH);
  }

  @Test
  void aResumedRunKeepsItsColumnsThoughItsFileHasGrown() throws IOException {
    Path table = Files.copy(BOTH, folder.resolve("table.csv"));
    Path run = folder.resolve("run");
    assertThat(ok(simulate(table, run, "--modality", "blood=crp,oxygen", "--tokens", 640)).out())
        .contains("multimodn");
    String schema = schema(run);
    long version = CheckpointLocator.open(run).version();
    Files.writeString(table, Files.readString(table) + "1,99,f,never,40,90,80,admitted\n");

    ok(call("train", "--plain", "--resume", "--out", run, "--tokens", 1280));
    assertThat(CheckpointLocator.open(run).version()).isGreaterThan(version);
    assertThat(schema(run)).isEqualTo(schema);
    assertThat(refused(call("train", "--resume", "--out", run, "--label", "sex")))
        .contains("--label");
  }

  @Test
  void aRunFromTrainedWeightsKeepsTheirColumnsAndScales() throws IOException {
    Path weights = CheckpointLocator.open(trained()).folder().resolve("model.safetensors");
    Path run = folder.resolve("run");
    ok(
        simulate(
            TABLES.resolve("clinic.csv"), run, "--epochs", 1, "--set", "model.init=" + weights));

    assertThat(schema(run)).isEqualTo(schema(trained()));
  }

  @Test
  void aCopyOfARunsConfigurationTakesTheColumnsOfItsNewTable() throws IOException {
    Path run = folder.resolve("run");
    Path conf = trained().resolve("config.conf");
    ok(
        call(
            "simulate",
            conf,
            "--data",
            TABLES.resolve("hospital.csv"),
            "--tokens",
            320,
            "--out",
            run));

    assertThat(schema(run)).contains("crp").doesNotContain("smoker");
  }

  @Test
  void aModelThatCannotSkipEmptyCellsIsRefused() {
    assertThat(refused(simulate(BOTH, folder.resolve("run"), "--set", "model.kind=mlp")))
        .contains("expected modn, multimodn");
  }

  @Test
  void aTableWithoutALabelIsToldOfTheOption() {
    assertThat(refused(call("train", "--dry-run", "--data", BOTH))).contains("--label");
  }

  @Test
  void aRunFromTrainedWeightsRefusesOtherColumns() throws IOException {
    String init =
        "model.init=" + CheckpointLocator.open(trained()).folder().resolve("model.safetensors");
    Path run = folder.resolve("run");
    Path table = Files.writeString(folder.resolve("b.csv"), "pulse,outcome\n60,home\n90,admitted");
    String columns = ok(call("data", "columns", "--data", table, "--label", "outcome")).out();
    Path site = Files.writeString(folder.resolve("b.json"), columns);

    assertThat(refused(simulate(BOTH, run, "--set", init, "--categorical", "age")))
        .contains("--categorical names \"age\"");
    assertThat(refused(simulate(BOTH, run, "--set", init, "--modality", "a=crp,age")))
        .contains("--modality is");
    assertThat(
            refused(
                call("simulate", "--data", BOTH, "--label", "sex", "--set", init, "--out", run)))
        .contains("--label is \"sex\"");
    assertThat(
            refused(
                simulate(BOTH, run, "--set", init, "--set", "data.table.sites=[\"" + site + "\"]")))
        .contains("\"pulse\" is new");
  }

  @Test
  void theRunsDecimalMarkIsNotForcedOnAnotherFile() throws IOException {
    Path run = folder.resolve("run");
    ok(simulate(BOTH, run, "--tokens", 320, "--set", "data.table.decimal=comma"));
    Path other = Files.writeString(folder.resolve("a.csv"), "oxygen,outcome\n94.125,home\n");

    assertThat(ok(call("evaluate", run, "--data", other)).err()).doesNotContain("deviations");
    assertThat(
            ok(call("evaluate", run, "--data", other, "--set", "data.table.decimal=comma")).err())
        .contains("deviations");
  }

  @Test
  void aSiteIsToldWhatItsNodeMustRepeat() {
    String missing = "data.table.missing=[-999]";

    assertThat(
            ok(call("data", "columns", "--data", BOTH, "--label", "outcome", "--set", missing))
                .err())
        .contains("estafette node", "--set '" + missing + "'");
  }

  @Test
  void methodsThatNoModelForTablesSupportsAreRefusedAsSuch() {
    for (String method :
        List.of(
            "data.transform=wafl",
            "data.transform=latent-adversarial",
            "loss.kind=fedbr",
            "loss.kind=noisy-softmax")) {
      assertThat(refused(simulate(BOTH, folder.resolve("run"), "--set", method)))
          .contains("no built-in model");
    }
  }
}
