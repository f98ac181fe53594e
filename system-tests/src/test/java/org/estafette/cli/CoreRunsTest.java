package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.estafette.actor.session.StoredModel;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.cli.InProcessCli.Result;
import org.estafette.format.model.ModelFolder;
import org.estafette.memory.FlatVector;
import org.estafette.training.feature.core.CoreArchitecture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs with a core, through the command line. */
@Tag("system")
class CoreRunsTest {
  private static final String TINY =
      "--plain --data @text --set model.context=16 --set model.batch=2 --set evaluation.sample=0"
          + " --set evaluation.every=0.5 --set evaluation.batches=4 ";
  private static final String GPT =
      TINY + "--set model.gpt.layers=2 --set model.gpt.heads=2 --set model.gpt.width=16 ";
  private static final String CORE = "--set core.width=0.25 --set core.layers=1 ";

  @TempDir static Path folder;
  private static Result trained;

  @BeforeAll
  static void train() throws IOException {
    StringBuilder text = new StringBuilder();
    new SplittableRandom(1).ints(20_000, 0, 5).forEach(i -> text.append("abcde".charAt(i)));
    Files.writeString(folder.resolve("text"), text);
    Files.writeString(folder.resolve("other"), text.reverse().substring(0, 200));
    trained =
        ok(
            "simulate --out @run --workers 3 --tokens 12000 --set core.weak-workers=[2] "
                + GPT
                + CORE);
  }

  /** A word that begins with @ is a file in the test's folder. */
  private static Result call(String line) {
    String[] words = line.strip().split(" +");
    for (int i = 0; i < words.length; i++) {
      words[i] =
          words[i].startsWith("@") ? folder.resolve(words[i].substring(1)).toString() : words[i];
    }
    return InProcessCli.call(words);
  }

  private static Result ok(String line) {
    Result result = call(line);
    assertThat(result.status()).as(result.out() + result.err()).isZero();
    return result;
  }

  private static double loss(String model) throws IOException {
    String report = ok("evaluate --json " + model).out();
    return new ObjectMapper().readTree(report).get("validation_loss").asDouble();
  }

  private static JsonNode summary(String run) throws IOException {
    return new ObjectMapper().readTree(folder.resolve(run).resolve("summary.json").toFile());
  }

  @Test
  void validationShouldReportTheCoreToo() throws IOException {
    assertThat(trained.out()).contains("but [2] only the core model", "  core      validation ");
    assertThat(Files.readString(folder.resolve("run/metrics.jsonl"))).contains("\"core_loss\"");
    assertThat(summary("run").get("core_loss").asDouble())
        .isLessThan(2.2)
        .isNotEqualTo(summary("run").get("validation_loss").asDouble())
        .isCloseTo(loss("@run --core --batches 4"), within(1e-4));
  }

  @Test
  void theExportedCoreShouldScoreAndWriteWhatTheRunsCoreDoes() throws IOException {
    ok("checkpoint export @run @small --core");

    assertThat(ModelFolder.open(folder.resolve("small")).form().content())
        .containsEntry("n_layer", 1)
        .containsEntry("n_inner", 16);
    assertThat(loss("@small --data @other"))
        .isCloseTo(loss("@run --core --data @other"), within(1e-5))
        .isNotCloseTo(loss("@run --data @other"), within(1e-5));
    String options = " --prompt abc --tokens 30";
    assertThat(ok("generate @run --core" + options).out())
        .isEqualTo(ok("generate @small" + options).out());
  }

  @ParameterizedTest
  @CsvSource({"train, async", "simulate, sync"})
  void weakWorkersAloneShouldChangeNothingButTheCore(String command, String strategy)
      throws IOException {
    ok(
        (command + " --out @" + strategy + " --set strategy=" + strategy)
            + (" --model @run --workers 2 --tokens 2000 --set core.training=core " + TINY + CORE));
    ModelFolder before = StoredModel.open(folder.resolve("run"), null);
    FlatVector change = StoredModel.open(folder.resolve(strategy), null).parameters();
    change.axpy(-1, before.parameters());
    Core core =
        Core.of(
            before.form().layout(),
            CoreArchitecture.of(before.form(), new CoreSize(0.25, 1)).layout());

    assertThat(core.cutFrom(change).squaredNorm()).isPositive();
    core.coverage().clear(change);
    assertThat(change.squaredNorm()).isZero();
  }

  @Test
  void adaptersShouldHaveACoreOfFewerLayers() throws IOException {
    ok(
        "simulate --out @lora --model @run --lora --tokens 2000 --set inner.rate=0.01"
            + " --set core.layers=1 --set core.weak-workers=[1] "
            + TINY);
    ok("checkpoint export @lora @merged --core");

    assertThat(loss("@merged --data @other"))
        .isCloseTo(loss("@lora --core --data @other"), within(1e-4));
  }

  @Test
  void theExportedCoreOfAPerceptronShouldBeANarrowerOne() throws IOException {
    String rows =
        " --plain --set model.kind=mlp --set data.kind=mixture --set data.mixture=local-methods";
    ok("simulate --out @mlp --tokens 6000 --set model.mlp.hidden=[16] --set core.width=0.5" + rows);
    ok("checkpoint export @mlp @narrow --core");

    ok(
        "simulate --out @again --tokens 1 --set inner.rate=1e-12 --set model.mlp.hidden=[8]"
            + (" --set model.init=" + folder.resolve("narrow/model.safetensors") + rows));

    assertThat(loss("@again")).isCloseTo(loss("@mlp --core"), within(1e-5));
    assertThat(summary("mlp").get("core_accuracy").asDouble()).isGreaterThan(0.25);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--set core.layers=3 | at most the model's 2",
        "--set core.layers=2 | the core model is the whole model",
        "--set core.weak-workers=[0] | in a run without a core model",
        "--set core.layers=1 --set core.weak-workers=[2] | below workers.count = 2",
        "--set core.layers=1 --set core.training=core --set strategy=gossip | without a server",
        "--set core.layers=1 --stages 2 | --stages 2 with a core model",
        "--set core.layers=1 --paths 1x2 | --paths 1x2 with a core model",
        "--set core.layers=1 --set inner.optimizer=newton --set strategy=sync | takes whole rounds",
        "--set core.width=0.5 --model @run --lora | expected core.layers alone"
      })
  void whatCannotWorkShouldBeRefusedWithTheReason(String options, String reason) {
    Result result = call("simulate --out @refused --tokens 100 " + GPT + options);

    assertThat(result.status()).isNotZero();
    assertThat(result.err()).contains(reason);
  }

  @ParameterizedTest
  @CsvSource({"evaluate @plain", "generate @plain", "checkpoint export @plain @nothing"})
  void aModelWithoutACoreShouldBeRefused(String command) {
    if (!Files.exists(folder.resolve("plain"))) {
      ok("simulate --out @plain --tokens 100 " + GPT);
    }

    assertThat(call(command + " --core").err()).contains("--core with", "which has none");
  }
}
