package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.record.summary.Summary;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** DPO as users meet it: chosen by the data, trained, evaluated and refused. */
@Tag("system")
final class PreferencesTest {
  private static final Path MODEL = PretrainedModelsTest.folder("stories260K");
  private static final String ADAPTERS = "--set model.lora.rank=4";
  private static final String SMALL =
      "--plain --workers 2 --set model.context=32 --set model.batch=1 --set evaluation.sample=0";

  @TempDir static Path dir;
  private static Path pairs = Path.of("");
  private static Path chats = Path.of("");
  private static Path adapted = Path.of("");

  @BeforeAll
  static void writeAndTrain() throws Exception {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      lines.add(
          "{\"prompt\": \"Tom had "
              + i
              + ".\", \"chosen\": \" He was happy.\", \"rejected\": \" He was sad.\"}");
    }
    pairs = Files.write(dir.resolve("pairs.jsonl"), lines);
    lines.replaceAll(line -> line.replaceFirst("chosen(.*), \"rejected.*", "completion$1}"));
    chats = Files.write(dir.resolve("chats.jsonl"), lines);
    adapted = dir.resolve("adapted");
    succeed(train("simulate", MODEL, adapted, ADAPTERS + " --loss dpo --set inner.rate=0.003"));
  }

  private static InProcessCli.Result call(String options, Object... words) {
    List<String> command = new ArrayList<>();
    for (Object word : words) {
      command.add(word.toString());
    }
    command.addAll(List.of(options.strip().split(" ")));
    return InProcessCli.call(command.toArray(String[]::new));
  }

  private static InProcessCli.Result train(String command, Path model, Path run, String options) {
    String all = SMALL + " --tokens 1000 " + options;
    return call(all, command, "--model", model, "--data", pairs, "--out", run);
  }

  private static String succeed(InProcessCli.Result result) {
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  private static void refuse(InProcessCli.Result result, String reason) {
    assertThat(result.status()).isNotZero();
    assertThat(result.err()).contains(reason).doesNotContain("\tat ");
  }

  @Test
  void aCoreShouldBeComparedWithTheCoreOfTheInitialModel() throws Exception {
    Path still = dir.resolve("core-still");
    Path moved = dir.resolve("core-moved");
    String core = "--set core.width=0.5 --set core.weak-workers=[1] --set inner.rate=";
    succeed(train("simulate", MODEL, still, core + "1e-12"));
    succeed(train("simulate", MODEL, moved, core + "0.0003"));

    assertThat(coreLoss(still)).isCloseTo(Math.log(2), within(1e-4));
    assertThat(coreLoss(moved)).isLessThan(0.6);
  }

  private static double coreLoss(Path run) throws Exception {
    return (Double) Summary.read(run.resolve("summary.json")).extras().get("core_loss");
  }

  private static JsonNode evaluate(Object... words) throws Exception {
    List<Object> command = new ArrayList<>(List.of("evaluate"));
    command.addAll(List.of(words));
    return new ObjectMapper().readTree(succeed(call("--json", command.toArray())));
  }

  private static double rate(Path run) {
    return ConfigReader.recorded(run.resolve("config.conf")).inner().rate();
  }

  @ParameterizedTest
  @ValueSource(strings = {"async", "sync", "relay", "gossip"})
  @Tag("nightly")
  void everyStrategyShouldLearnToPreferTheChosenAnswer(String strategy) throws Exception {
    Path run = dir.resolve(strategy);
    String options = "--set inner.rate=0.0003 --set strategy=" + strategy;
    assertThat(succeed(train("simulate", MODEL, run, options)))
        .contains("loss      dpo, beta = 0.1, because the data is preferences");
    JsonNode result = evaluate(run);
    assertThat(result.get("validation_loss").asDouble()).isLessThan(0.6);
    assertThat(result.get("validation_accuracy").asDouble()).isEqualTo(1);
    assertThat(result.has("perplexity")).isFalse();
  }

  @Test
  void defaultRateShouldBeATwentiethOfThatForChats() {
    String brief = SMALL + " --tokens 1 " + ADAPTERS;
    Path dpo = dir.resolve("rate-dpo");
    Path usual = dir.resolve("rate-usual");
    succeed(call(brief, "simulate", "--model", MODEL, "--data", pairs, "--out", dpo));
    succeed(call(brief, "simulate", "--model", MODEL, "--data", chats, "--out", usual));
    assertThat(rate(usual) / rate(dpo)).isCloseTo(20, within(1.0));
    assertThat(rate(adapted)).isEqualTo(0.003);
  }

  @Test
  void referenceShouldIncludeTheAdapterThatTheRunBeganWith() throws Exception {
    assertThat(evaluate(adapted).get("validation_loss").asDouble()).isLessThan(0.6);
    Path run = dir.resolve("further");
    succeed(train("simulate", adapted, run, ADAPTERS + " --set inner.rate=1e-9"));
    assertThat(evaluate(run).get("validation_loss").asDouble())
        .isCloseTo(Math.log(2), within(1e-3));
    Path other = CheckpointLocator.open(run).folder();
    refuse(
        call("--json", "evaluate", run, "--set", "model.adapter=" + other), "has another adapter");
  }

  @Test
  void resumedRunShouldKeepItsReference() throws Exception {
    Path run = dir.resolve("resumed");
    String quick = " --set channel.term=512KiB --set akka.loglevel=WARNING";
    succeed(train("train", MODEL, run, "--set inner.rate=0.0003" + quick));
    double before = evaluate(run).get("validation_loss").asDouble();
    assertThat(before).isLessThan(0.6);
    String still = "--resume --json --plain --tokens 1500 --set inner.rate=1e-12";
    JsonNode summary = new ObjectMapper().readTree(succeed(call(still, "train", "--out", run)));
    assertThat(summary.get("validation_loss").asDouble()).isCloseTo(before, within(0.02));
  }

  @Test
  void runShouldBeEvaluatedOnChatsByCrossEntropy() throws Exception {
    assertThat(evaluate(adapted, "--data", chats).has("perplexity")).isTrue();
  }

  @Test
  void whatCannotWorkShouldBeRefusedWithTheReason() {
    Path run = dir.resolve("refused");
    refuse(train("simulate", MODEL, run, "--loss cross-entropy"), "learn the rejected answers too");
    refuse(
        call(SMALL + " --loss dpo", "simulate", "--model", MODEL, "--data", chats, "--out", run),
        "data that is not preferences");
    refuse(
        call("--loss dpo -- python3 train.py", "train", "--out", run), "it computes its own loss");
    refuse(call("--json", "evaluate", MODEL, "--data", pairs), "expected a run's folder");
    assertThat(run).doesNotExist();
  }
}
