package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.cli.InProcessCli.Result;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The transforms of rows, and the diagnostics of {@code evaluate}, from the command line. */
@Tag("system")
class TransformCommandsTest {
  private static final String WARPED =
      InProcessCli.ROOT.resolve("conf/warped-sync.conf").toString();

  @TempDir Path dir;

  private String run(String name) {
    return dir.resolve(name).toString();
  }

  private Result simulate(String name, List<String> arguments, String... settings) {
    List<String> command = new ArrayList<>(List.of("simulate", "--plain", "--out", run(name)));
    command.addAll(arguments);
    for (String setting : settings) {
      command.addAll(List.of("--set", setting));
    }
    return InProcessCli.call(command.toArray(String[]::new));
  }

  private Result rows(String name, String... settings) {
    return simulate(name, List.of(WARPED, "--tokens", "3200"), settings);
  }

  private Result text(String name, String... more) throws IOException {
    String[] settings =
        TinyRuns.settings(TinyRuns.text(dir), more).entrySet().stream()
            .map(e -> e.getKey() + "=" + e.getValue())
            .toArray(String[]::new);
    return simulate(name, List.of(), settings);
  }

  private static Result ok(Result result) {
    assertThat(result.status()).as(result.err()).isZero();
    return result;
  }

  private static void refused(Result result, String... why) {
    assertThat(result.status()).as(result.err()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(result.err()).contains(why);
  }

  private Result evaluate(String name, String... options) {
    List<String> command = new ArrayList<>(List.of("evaluate", run(name), "--batches", "4"));
    command.addAll(List.of(options));
    return InProcessCli.call(command.toArray(String[]::new));
  }

  private static JsonNode json(Result result) throws IOException {
    return new ObjectMapper().readTree(ok(result).out());
  }

  private double loss(String name) throws IOException {
    return json(evaluate(name, "--json")).get("validation_loss").asDouble();
  }

  @ParameterizedTest
  @ValueSource(strings = {"wafl", "latent-noise", "latent-adversarial"})
  void aTransformShouldChangeARunOnRowsAndBeRefusedForTokens(String name) throws IOException {
    ok(rows("clean", "data.transform=none"));
    ok(rows("changed", "data.transform=" + name));
    assertThat(loss("changed")).isNotEqualTo(loss("clean"));
    refused(text("text", "data.transform", name), name, "the data is tokens");
  }

  @Test
  void cellsThatCannotBeMovedShouldBeRefused() throws IOException {
    refused(table("gaps", ""), "the table has empty cells");
    refused(table("words", "red"), "the table has categories");
  }

  /** A run with latent noise on a table that has this cell in two of three rows. */
  private Result table(String name, String cell) throws IOException {
    StringBuilder csv = new StringBuilder("a,b,label\n");
    for (int row = 0; row < 200; row++) {
      csv.append(row + "," + (row % 3 > 0 ? cell : "1.5") + "," + row % 2 + "\n");
    }
    Path file = Files.writeString(dir.resolve(name + ".csv"), csv);
    List<String> arguments =
        List.of("--data", file.toString(), "--label", "label", "--tokens", "640");
    return simulate(name, arguments, "data.transform=latent-noise");
  }

  @Test
  void aMissingFlowShouldBeRefused() {
    refused(rows("a", "data.kind=logistic"), "no flow of its own", "data.latent.flow");
    refused(rows("b", "data.latent.flow=absent.safetensors"), "there is no file", "absent");
  }

  @Test
  void theDiagnosticsShouldBeginAndEndAtTheLossesOfTwoRuns() throws IOException {
    ok(rows("a", "seed=1", "data.latent-noise.epsilon=4"));
    ok(rows("b", "seed=2"));
    String all = "dropout-stability,line-barrier,path-barrier";
    Result result =
        evaluate("a", "--diagnostic", all, "--other", run("b"), "--points", "3", "--json");
    assertThat(result.err()).doesNotContain("caution");
    JsonNode found = json(result).get("diagnostics");
    assertThat(found.at("/dropout-stability/losses/0").asDouble())
        .isCloseTo(loss("a"), within(1e-6));
    assertThat(found.at("/line-barrier/losses/2").asDouble()).isCloseTo(loss("b"), within(1e-6));
    assertThat(found.at("/path-barrier/losses/14")).isEqualTo(found.at("/line-barrier/losses/2"));
    assertThat(found.at("/path-barrier/losses/2"))
        .isEqualTo(found.at("/dropout-stability/losses/1"));

    ok(rows("other-task", "data.warped.seed=1"));
    assertThat(
            ok(evaluate("a", "--diagnostic", "line-barrier", "--other", run("other-task"))).err())
        .contains("has other validation data");
    ok(rows("narrow", "model.mlp.hidden=[8]"));
    refused(
        evaluate("a", "--diagnostic", "line-barrier", "--other", run("narrow")), "another model");
    refused(evaluate("a", "--diagnostic", "line-barrier"), "expected a second one in --other");
    refused(evaluate("a", "--other", run("b")), "without a diagnostic that compares");
    refused(evaluate("a", "--diagnostic", "dropout"), "expected one of dropout-stability");
  }

  @Test
  void languageModelsShouldHaveALineButNoUnitsToDrop() throws IOException {
    ok(text("a", "seed", "1", "tokens", "1600"));
    ok(text("b", "seed", "2", "tokens", "1600"));
    assertThat(ok(evaluate("a", "--diagnostic", "line-barrier", "--other", run("b"))).out())
        .startsWith("line-barrier")
        .contains("at 11 points");
    refused(evaluate("a", "--diagnostic", "dropout-stability"), "no multilayer perceptron");
  }
}
