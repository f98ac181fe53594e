package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.format.model.PretrainedModelsTest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("system")
final class FineTuneDefaultsTest {
  private static final Path MODEL = PretrainedModelsTest.folder("stories260K");
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir static Path dir;

  @BeforeAll
  static void writeChats() throws IOException {
    Files.write(
        dir.resolve("chats.jsonl"),
        IntStream.range(0, 100)
            .mapToObj(i ->
                "{\"messages\": [{\"role\": \"user\", \"content\": \"What has Tom on day "
                    + i
                    + "?\"}, {\"role\": \"assistant\", \"content\": \"Tom has a red ball.\"}]}")
            .toList());
  }

  /** Simulates one epoch, and returns the run's folder. */
  private static Path simulate(String... options) throws Exception {
    Path run = Files.createTempDirectory(dir, "run");
    List<String> command = new ArrayList<>(List.of("simulate", "--model", MODEL.toString()));
    command.addAll(List.of("--data", dir.resolve("chats.jsonl").toString(), "--epochs", "1"));
    command.addAll(List.of("--out", run.toString(), "--plain", "--set", "evaluation.sample=0"));
    command.addAll(List.of("--set", "evaluation.every=1"));
    command.addAll(List.of(options));
    InProcessCli.Result result = InProcessCli.call(dir, command.toArray(String[]::new));
    assertThat(result.status()).as(result.err()).isZero();
    assertThat(result.out()).doesNotContain("no effect");
    return run;
  }

  private static Config settings(Path run) {
    return ConfigFactory.parseFile(run.resolve("config.conf").toFile()).getConfig("estafette");
  }

  private static double loss(Path run) throws IOException {
    return JSON.readTree(run.resolve("summary.json").toFile()).get("validation_loss").asDouble();
  }

  private static double virtualSeconds(Path run) throws IOException {
    return JSON.readTree(run.resolve("summary.json").toFile()).get("seconds").asDouble();
  }

  @Test
  void twoWorkersShouldLearnAsMuchFromAnEpochAsOne() throws Exception {
    // At the default rate, every run would learn these chats by heart.
    String slow = "--set=inner.rate=0.0003";
    double one = loss(simulate("--lora", slow, "--workers", "1"));
    double two = loss(simulate("--lora", slow));
    double averaged = loss(simulate("--lora", slow, "--set", "outer.weight=by-speed"));
    assertThat(Math.abs(two - one)).isLessThan((averaged - one) / 2);
  }

  @ParameterizedTest
  @CsvSource({"async, 4, 1, 0.25", "sync, 4, 1, 1", "sync, 4, 2, 0.7071", "sync, 2, 16, 0.5"})
  @Tag("nightly")
  void pushesShouldWeighLessTheMoreStepsAreTakenAtOnce(
      String strategy, String workers, int steps, double weight) throws Exception {
    Path run =
        simulate(
            "--lora",
            "--workers",
            workers,
            "--set",
            "strategy=" + strategy,
            "--set",
            "local-steps.count=" + steps,
            "--set",
            "local-steps.schedule=auto",
            "--set",
            "data.pack-tokens=64");
    List<JsonNode> pushes = new ArrayList<>();
    for (String line : Files.readAllLines(run.resolve("metrics.jsonl"))) {
      JsonNode metric = JSON.readTree(line);
      if (metric.path("type").asText().equals("push")) {
        pushes.add(metric);
      }
    }
    // The last worker's first round is the first that was assigned with all of them there.
    JsonNode push = pushes.get(Integer.parseInt(workers) - 1);
    assertThat(push.get("weight").asDouble()).isCloseTo(weight, within(1e-4));
  }

  @Test
  void theUsersSettingsShouldStandAboveTheDefaults() throws Exception {
    Config usual = settings(simulate("--lora"));
    assertThat(usual.getDouble("schedule.scaling")).isEqualTo(2);
    assertThat(usual.getInt("model.lora.rank")).isEqualTo(16);
    assertThat(usual.getString("model.lora.targets")).isEqualTo("all");
    assertThat(usual.getInt("model.batch")).isEqualTo(1);
    assertThat(usual.getInt("data.pack-tokens")).isEqualTo(256);

    Config own =
        settings(
            simulate(
                "--lora",
                "--set",
                "model.lora.rank=2",
                "--set",
                "model.batch=2",
                "--set",
                "inner.rate=0.01",
                "--set",
                "outer.rule=delayed-nesterov"));
    assertThat(own.getInt("model.lora.rank")).isEqualTo(2);
    assertThat(own.getString("data.pack-tokens")).isEqualTo("context");
    assertThat(own.getDouble("inner.rate")).isEqualTo(0.01);
    assertThat(own.getString("outer.weight")).isEqualTo("by-agreement");
    assertThat(own.getDouble("schedule.scaling")).isEqualTo(1);
  }

  @Test
  void aChainShouldLearnAboutAsMuchWithoutAFlushAndSooner() throws Exception {
    String chain = "--lora --lr 0.0003 --workers 1 --stages 2";
    Path flushed = simulate((chain + " --set stages.schedule=flush").split(" "));
    Path chosen = simulate(chain.split(" "));

    assertThat(settings(chosen).getString("inner.optimizer")).isEqualTo("nadam");
    assertThat(loss(chosen)).isLessThan(1.05 * loss(flushed));
    assertThat(virtualSeconds(chosen)).isLessThan(virtualSeconds(flushed));
  }

  @Test
  void neighboursShouldGetAHigherRateSinceTheyAverage() throws Exception {
    assertThat(
            settings(simulate("--lora", "--set", "strategy=gossip")).getDouble("schedule.scaling"))
        .isEqualTo(2);
  }

  @Test
  void aRunWithoutSamplesShouldWriteNoHeldOutText() throws Exception {
    Path run = simulate("--lora");
    for (String file : List.of("summary.json", "validation.json", "metrics.jsonl", "report.html")) {
      assertThat(Files.readString(run.resolve(file))).as(file).doesNotContain("red ball");
    }
  }

  @Test
  void adaptersShouldNeedAModel() throws Exception {
    InProcessCli.Result result = InProcessCli.call(dir, "simulate", "--lora");
    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("--lora without a model", "--model");
  }
}
