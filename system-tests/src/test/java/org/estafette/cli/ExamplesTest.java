package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.simulation.SimulatedRun;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The examples in docs/examples compile with `estafette compile`, and learn. */
@Tag("system")
final class ExamplesTest {
  private static final Path EXAMPLES = InProcessCli.ROOT.resolve("docs/examples");
  @TempDir static Path dir;
  private static Path classes = Path.of("");

  @BeforeAll
  static void compile() throws Exception {
    classes = dir.resolve("my");
    InProcessCli.Result r =
        InProcessCli.call(dir, "compile", EXAMPLES.toString(), "--to", classes.toString());
    assertThat(r.status()).as(r.err()).isZero();
  }

  private static JsonNode run(String command, String name, String... more) throws Exception {
    List<String> all =
        new ArrayList<>(
            List.of(
                command,
                EXAMPLES.resolve(name).resolve(name + ".conf").toString(),
                "--json",
                "--plain",
                "--set",
                "channel.term=512KiB",
                "--set",
                "akka.loglevel=WARNING",
                "--set",
                "akka.cluster.singleton.hand-over-retry-interval=200ms"));
    all.addAll(List.of(more));
    if (!all.contains("--out")) {
      all.addAll(List.of("--out", dir.resolve(name + "-" + command).toString()));
    }
    InProcessCli.Result r = InProcessCli.call(classes, all.toArray(String[]::new));
    assertThat(r.status()).as("%s %s: %s", command, name, r.err()).isZero();
    return new ObjectMapper().readTree(r.out());
  }

  private static double[] validations(String folder) throws Exception {
    ObjectMapper mapper = new ObjectMapper();
    List<Double> losses = new ArrayList<>();
    for (String line : Files.readAllLines(dir.resolve(folder).resolve("metrics.jsonl"))) {
      JsonNode loss = mapper.readTree(line).path("validation_loss");
      if (loss.isNumber()) {
        losses.add(loss.asDouble());
      }
    }
    return losses.stream().mapToDouble(Double::doubleValue).toArray();
  }

  @Test
  void everyExampleShouldHaveAPageAConfigurationAndATest() throws Exception {
    String page = Files.readString(InProcessCli.ROOT.resolve("docs/bring-your-own.md"));
    String here =
        Files.readString(
            InProcessCli.ROOT.resolve(
                "system-tests/src/test/java/org/estafette/cli/ExamplesTest.java"));
    try (Stream<Path> all = Files.list(EXAMPLES)) {
      List<String> names = all.map(p -> p.getFileName().toString()).toList();
      assertThat(names).hasSizeGreaterThanOrEqualTo(6);
      for (String name : names) {
        if (Files.isDirectory(EXAMPLES.resolve(name).resolve("src/test"))) {
          // An example of tests has no configuration, so its guide must run it.
          assertThat(InProcessCli.ROOT.resolve("docs/guides/write-a-" + name + ".md"))
              .content()
              .contains("docs/examples/" + name, "$ mvn -q -f " + name + " test");
          continue;
        }
        assertThat(EXAMPLES.resolve(name).resolve(name + ".conf")).exists();
        assertThat(page).contains("examples/" + name + "/");
        assertThat(here).contains("\"" + name);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "lion, 64000, 0.9",
    "deadline, 32000, 0.9",
    "impatient, 32000, 0.9",
    "newest, 128000, 0.9",
    "elastic, 128000, 0.9"
  })
  void shouldLearnInVirtualTime(String name, String tokens, double share) throws Exception {
    JsonNode summary = run("simulate", name, "--tokens", tokens);
    double[] losses = validations(name + "-simulate");
    assertThat(losses).hasSizeGreaterThan(2);
    assertThat(losses[losses.length - 1]).isLessThan(share * losses[0]);
    assertThat(summary.get("tokens").asLong()).isGreaterThanOrEqualTo(Long.parseLong(tokens));
  }

  @Test
  void theDeadlineShouldOutliveAWorkerInVirtualTime() throws Exception {
    Path out = dir.resolve("deadline-death");
    JsonNode summary =
        run(
            "simulate",
            "deadline",
            "--tokens",
            "32000",
            "--faults",
            EXAMPLES.resolve("deadline/death.conf").toString(),
            "--out",
            out.toString());
    assertThat(summary.get("tokens").asLong()).isEqualTo(32000);
    assertThat(summary.at("/worker_steps/worker-2").asInt()).isEqualTo(40);
    // Two workers need 48 rounds of 1.11 s. If each lasted until its deadline, they would need 60
    // s.
    assertThat(summary.get("seconds").asDouble()).isLessThan(58);
    assertThat(summary.get("validation_accuracy").asDouble()).isGreaterThan(0.9);
    assertThat(out.resolve("metrics.jsonl")).content().contains("\"round_size\":2.0");
  }

  @Test
  void elasticAveragingShouldRunInAClusterAndKeepItsAlpha() throws Exception {
    JsonNode summary =
        run("train", "elastic", "--tokens", "6400", "--workers", "2", "--set", "workers.speeds=[]");
    assertThat(summary.get("strategy").asText()).startsWith("ElasticAveraging sgd");
    assertThat(summary.get("gain").asDouble()).isEqualTo(2 * 0.225);
    assertThat(validations("elastic-train")).isNotEmpty().doesNotContain(Double.NaN);
  }

  @Test
  void elasticAveragingShouldResumeBitForBitInVirtualTime() throws Exception {
    double whole = InProcessCli.with(classes, () -> elastic(false));
    double resumed = InProcessCli.with(classes, () -> elastic(true));
    assertThat(resumed).isEqualTo(whole);
  }

  /** Σx² at the end of a run, with or without an interruption and a resume. */
  private static double elastic(boolean interrupted) throws Exception {
    String[] settings = {
      "strategy", "org.example.ElasticAveraging",
      "outer.rule", "sgd",
      "outer.rate", "0.3",
      "outer.weight", "1",
      "workers.speeds", "[1, 0.4]",
      "tokens", "3200"
    };
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), settings)) {
      StateCheckpoints checkpoints = parts.checkpoints(dir.resolve("el"), 2, "tiny");
      if (interrupted) {
        try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(3200, m -> {}))) {
          run.start();
          run.run(() -> run.server().version() >= 7, at -> {});
          run.runToRest();
          assertThat(run.server().finished()).isFalse();
          checkpoints.write(run.state());
        }
      }
      try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(3200, m -> {}))) {
        if (interrupted) {
          run.restore(
              checkpoints.readSimulation(
                  Objects.requireNonNull(checkpoints.latest().checkpoint()), run::lease));
        } else {
          run.start();
        }
        run.run(() -> false, at -> {});
        assertThat(run.server().finished()).isTrue();
        return run.server().parameters().squaredNorm();
      }
    }
  }

  @Test
  @Tag("nightly")
  void lionShouldSurviveAResumedRun() throws Exception {
    String out = dir.resolve("lion-train").toString();
    run("train", "lion", "--tokens", "3200", "--workers", "2", "--set", "workers.speeds=[]");
    InProcessCli.Result more =
        InProcessCli.call(
            classes, "train", "--resume", "--out", out, "--tokens", "6400", "--plain", "--json");
    assertThat(more.status()).as(more.err()).isZero();
    assertThat(new ObjectMapper().readTree(more.out()).get("tokens").asLong())
        .isGreaterThanOrEqualTo(6400);
  }

  @Test
  void bigramShouldLearnAText() throws Exception {
    JsonNode summary =
        run("train", "bigram", "--data", TinyRuns.text(dir).toString(), "--tokens", "400000");
    assertThat(summary.get("final_loss").asDouble()).isLessThan(4); // ln 256 = 5.5
  }

  @Test
  void csvShouldBeLearnt() throws Exception {
    JsonNode summary =
        run(
            "train",
            "csv",
            "--data",
            EXAMPLES.resolve("csv/moons.csv").toString(),
            "--tokens",
            "60000");
    assertThat(summary.get("validation_accuracy").asDouble()).isGreaterThan(0.9);
  }

  /** With a title, semicolons, decimal commas, quotes, and in the encoding of Excel. */
  @Test
  void csvShouldReadWhatAGermanSpreadsheetSaves() throws Exception {
    Path moons = EXAMPLES.resolve("csv/moons.csv");
    String table =
        Files.readString(moons)
            .replace(',', ';')
            .replace('.', ',')
            .replace("upper", "\"upper\"")
            .replace("\n", "\r\n");
    Path excel =
        Files.write(
            dir.resolve("excel.csv"),
            ("\uFEFFZwei Monde;;\r\n;;\r\n" + table).getBytes(StandardCharsets.UTF_16LE));
    List<JsonNode> losses = new ArrayList<>();
    for (Path data : List.of(moons, excel)) {
      losses.add(
          run(
                  "simulate",
                  "csv",
                  "--data",
                  data.toString(),
                  "--tokens",
                  "5000",
                  "--out",
                  dir.resolve("csv-" + data.getFileName()).toString())
              .get("validation_loss"));
    }
    assertThat(losses.getFirst()).isEqualTo(losses.getLast());
  }

  /** {@code dev/library-check} does the same from a Maven project of its own. */
  @Test
  void libraryShouldTrainFromAProgramOfItsOwn() throws Exception {
    Path out = dir.resolve("library-run");
    String[] args = {
      EXAMPLES.resolve("library/library.conf").toString(),
      TinyRuns.text(dir).toString(),
      out.toString()
    };
    InProcessCli.with(
        classes,
        () ->
            Thread.currentThread()
                .getContextClassLoader()
                .loadClass("org.example.TrainBook")
                .getMethod("main", String[].class)
                .invoke(null, (Object) args));
    assertThat(out.resolve("summary.json")).isNotEmptyFile();
  }

  @Test
  @Tag("nightly") // ND4J's graphs are slow; DocumentedCommandsTest runs it for some steps.
  void mixerShouldLearnTextures() throws Exception {
    run("train", "mixer", "--tokens", "12800", "--set", "evaluation.every=0.25");
    double[] losses = validations("mixer-train");
    assertThat(losses[losses.length - 1]).isLessThan(0.95 * Math.log(4));
  }
}
