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
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.format.model.PretrainedModelsTest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a user learns of a fine-tune on chats: before and after, the best, and an answer. */
@Tag("system")
final class FineTuneResultsTest {
  private static final Path MODEL = PretrainedModelsTest.folder("stories260K");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String MARKUP = "<b>\u001b[2J";

  @TempDir static Path dir;
  private static Path few = Path.of("");
  private static Path heldOut = Path.of("");

  /** The held-out answers begin like the trained one, so the loss first falls and then rises. */
  @BeforeAll
  static void write() throws IOException {
    few = chats("few.jsonl", 8, "", List.of("ball"));
    heldOut = chats("held-out.jsonl", 60, MARKUP, List.of("dog and a cat", "red box", "big tree"));
  }

  private static Path chats(String name, int count, String more, List<String> things)
      throws IOException {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String answer = "Tom has a " + things.get(i % things.size()) + ".";
      lines.add(
          JSON.writeValueAsString(
              Map.of(
                  "messages",
                  List.of(
                      Map.of("role", "user", "content", more + "What has Tom " + i + "?"),
                      Map.of("role", "assistant", "content", answer)))));
    }
    return Files.write(dir.resolve(name), lines);
  }

  private static String call(String... command) throws Exception {
    InProcessCli.Result result = InProcessCli.call(dir, command);
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  private static String fineTune(String verb, Path run, String... more) throws Exception {
    List<String> command = new ArrayList<>(List.of(verb, "--model", MODEL.toString()));
    command.addAll(List.of("--data", few.toString(), "--out", run.toString(), "--plain"));
    for (String setting :
        List.of(
            "data.validation=" + heldOut,
            "data.cache=" + dir.resolve("cache"),
            "compute.precision=float32", // As evaluate computes.
            "model.context=128",
            "model.batch=1",
            "inner.rate=0.003",
            "channel.term=512KiB",
            "akka.loglevel=WARNING",
            "akka.cluster.singleton.hand-over-retry-interval=200ms")) {
      command.addAll(List.of("--set", setting));
    }
    command.addAll(List.of(more));
    return call(command.toArray(String[]::new));
  }

  private static JsonNode result(Path run) throws IOException {
    return JSON.readTree(run.resolve("summary.json").toFile()).get("fine_tune");
  }

  private static void assertLoss(JsonNode reported, String... evaluate) throws Exception {
    List<String> command = new ArrayList<>(List.of("evaluate", "--json"));
    command.addAll(List.of(evaluate));
    JsonNode measured = JSON.readTree(call(command.toArray(String[]::new)));
    assertThat(reported.asDouble())
        .isCloseTo(measured.get("validation_loss").asDouble(), within(1e-5));
  }

  private static List<JsonNode> points(Path run) throws IOException {
    List<JsonNode> points = new ArrayList<>();
    for (String line : Files.readAllLines(run.resolve("metrics.jsonl"))) {
      JsonNode metric = JSON.readTree(line);
      if (metric.get("type").asText().equals("progress")) {
        points.add(metric);
      }
    }
    return points;
  }

  @Test
  void newAdaptersShouldNotTravelWholeOverASlowLink() throws Exception {
    double bytesPerSecond = 1000;
    Path run = dir.resolve("slow-link");
    fineTune(
        "simulate",
        run,
        "--lora",
        "--workers",
        "1",
        "--tokens",
        "256",
        "--set",
        "exchange.codec=8-bit",
        "--set",
        "evaluation.batches=1",
        "--set",
        "evaluation.sample=0",
        "--set",
        "simulation.bandwidth=" + (int) bytesPerSecond);
    long whole;
    try (Stream<Path> files = Files.walk(run.resolve("best"))) {
      whole =
          Files.size(
              files.filter(f -> f.endsWith("adapter_model.safetensors")).findFirst().orElseThrow());
    }
    String first =
        Files.readAllLines(run.resolve("metrics.jsonl")).stream()
            .filter(line -> line.contains("\"type\":\"push\""))
            .findFirst()
            .orElseThrow();
    // The first answer takes an eighth of the time of whole parameters, and the push a quarter.
    assertThat(JSON.readTree(first).get("seconds").asDouble() * bytesPerSecond / whole)
        .isBetween(0.33, 0.43);
  }

  @Test
  void anOverfittedRunShouldSaySoAndKeepTheBestCheckpoint() throws Exception {
    Path run = dir.resolve("overfitted");
    Path best = run.resolve("best");
    String out = fineTune("simulate", run, "--workers", "1", "--tokens", "8000");
    JsonNode result = result(run);
    assertLoss(result.get("before"), MODEL.toString(), "--data", heldOut.toString());
    assertLoss(result.get("after"), run.toString());
    assertLoss(result.at("/best/loss"), best.toString());
    assertThat(result.get("overfitted").asBoolean()).as(out).isTrue();
    assertThat(out)
        .contains("validating the untrained model on 60 held-out examples; the curve uses")
        .contains("validating the final model", "has overfitted", "generate " + best + " --chat")
        .contains("export " + best + " my-model.gguf", "now       Tom has a ball.\n")
        .doesNotContain("\u001b");
    assertThat(result.at("/question/prompt").asText()).startsWith(MARKUP).endsWith("?");
    assertThat(result.at("/question/expected").asText()).startsWith("Tom has a").endsWith(".");
    assertThat(points(run).getFirst().get("sample")).isEqualTo(result.at("/question/before"));
    assertThat(Files.readString(run.resolve("report.html")))
        .contains("has overfitted", "A held-out question", "&lt;b&gt;");
    assertThat(call("checkpoint", "list", run.toString()))
        .containsPattern("(?m)^last .*checkpoints/version-")
        .containsPattern("(?m)^best .*" + result.at("/best/checkpoint").asText() + "$");
    assertThat(call("generate", run.toString(), "--chat", "--prompt", "What has Tom 1?").strip())
        .isEqualTo("Tom has a ball.");
  }

  @Test
  void resumedAdaptersWithoutAServerShouldRememberBeforeAndBest() throws Exception {
    Path run = dir.resolve("resumed");
    fineTune(
        "train",
        run,
        "--workers",
        "2",
        "--tokens",
        "2000",
        "--set",
        "strategy=gossip",
        "--set",
        "model.lora.rank=8");
    JsonNode first = result(run);
    assertThat(points(run).getFirst().get("tokens").asLong()).isZero();
    assertThat(first.at("/time/processor_seconds").asDouble()).isPositive();

    String out = call("train", "--resume", "--out", run.toString(), "--tokens", "4000", "--plain");
    JsonNode second = result(run);
    assertThat(out).doesNotContain("untrained").contains("validating the final model");
    assertThat(points(run))
        .filteredOn(point -> point.get("tokens").asLong() == 0 && point.has("validation_loss"))
        .hasSize(1);
    assertThat(second.get("before")).isEqualTo(first.get("before"));
    assertThat(second.get("question")).isEqualTo(first.get("question"));
    assertThat(second.at("/question/before").asText("")).isNotEmpty();
    assertThat(second.at("/best/loss").asDouble())
        .isLessThanOrEqualTo(second.get("after").asDouble());
    assertLoss(second.at("/best/loss"), run.resolve("best").toString());
    assertThat(run.resolve("best").toFile().list()).hasSize(1);
  }
}
