package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which tokens {@code evaluate} measures, for a run with {@code --validation}. */
@Tag("system")
class EvaluateTextTest {
  @TempDir static Path dir;
  private static String run = "";

  @BeforeAll
  static void train() throws Exception {
    run = dir.resolve("run").toString();
    Path heldOut = Files.writeString(dir.resolve("held-out.txt"), "Twelve bytes");
    List<String> simulate =
        new ArrayList<>(List.of("simulate", "--out", run, "--validation", heldOut.toString()));
    TinyRuns.settings(TinyRuns.text(dir), "tokens", "640")
        .forEach((key, value) -> simulate.addAll(List.of("--set", key + "=" + value)));
    call(simulate.toArray(String[]::new));
  }

  @Test
  void aRunShouldKeepItsValidationDataEvenIfItFillsNoSequence() throws Exception {
    assertThat(json("evaluate", run, "--json").get("tokens").asInt()).isEqualTo(12);
    assertThat(InProcessCli.call(dir, "evaluate", run, "--gradients").err())
        .contains("--gradients with a text shorter than model.context");
  }

  @Test
  void aNodeThatJoinsShouldBeToldTheValidationPath() {
    RunConfig recorded = ConfigReader.recorded(Path.of(run, "config.conf"));
    RunConfig joined = ConfigReader.joined(ConfigWriter.renderForNodes(recorded), Settings.NONE);
    assertThat(joined.source().getString("estafette.data.validation"))
        .isEqualTo(dir.resolve("held-out.txt").toString());
  }

  @Test
  void aLongTextShouldBeMeasuredWholeUnlessALimitIsGiven() throws Exception {
    String text = Files.writeString(dir.resolve("long.txt"), "word ".repeat(4001)).toString();
    JsonNode whole = json("evaluate", run, "--data", text, "--json");
    assertThat(whole.get("tokens").asInt()).isEqualTo(20_005);
    assertThat(whole.get("batches").asInt()).isGreaterThan(100);
    assertThat(call("evaluate", run, "--data", text).out()).doesNotContain("only");
    assertThat(call("evaluate", run, "--data", text, "--batches", "2").out())
        .contains(" of 20,005 tokens: the limit is --batches 2");
  }

  private static JsonNode json(String... command) throws Exception {
    return new ObjectMapper().readTree(call(command).out());
  }

  private static InProcessCli.Result call(String... command) throws Exception {
    InProcessCli.Result result = InProcessCli.call(dir, command);
    assertThat(result.status()).as(result.err()).isZero();
    return result;
  }
}
