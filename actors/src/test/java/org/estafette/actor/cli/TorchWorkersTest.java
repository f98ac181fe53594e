package org.estafette.actor.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.actor.process.Python;
import org.estafette.actor.record.Summary;
import org.estafette.actor.run.TinyRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The examples with PyTorch itself; skipped where no python3 has torch and numpy. */
@Tag("nightly")
@Timeout(600)
final class TorchWorkersTest {
  private static final List<String> SMALL =
      List.of("--layers", "2", "--heads", "2", "--width", "32", "--context", "32");

  @TempDir Path dir;
  private Programs programs;

  @BeforeEach
  void prepare() {
    programs = new Programs(dir);
  }

  @AfterEach
  void endAll() {
    programs.close();
  }

  private static List<String> example(String name, List<String> options) {
    Path script = Python.HOME.resolve("python/examples").resolve(name);
    return Stream.concat(Python.command("numpy,torch", script).stream(), options.stream()).toList();
  }

  private Process start(String name, List<String> args, List<String> program) throws IOException {
    List<String> all = new ArrayList<>(args);
    if (!program.isEmpty()) {
      all.add("--");
      all.addAll(program);
    }
    return programs.start(
        programs.prepare(name, List.of("-Destafette.log=" + dir.resolve(name + ".log")), all));
  }

  private void finish(String name, Process process) throws Exception {
    assertThat(process.waitFor(500, TimeUnit.SECONDS)).as(programs.output(name)).isTrue();
    assertThat(process.exitValue()).as(programs.output(name)).isZero();
  }

  private Summary summary() throws IOException {
    return Summary.read(dir.resolve("run/summary.json"));
  }

  @Test
  void twoTorchProcessesShouldTrainAGptAlongsideASlowerJvmWorker() throws Exception {
    Path text = TinyRuns.text(dir);
    List<String> gpt =
        example(
            "gpt.py", Stream.concat(SMALL.stream(), Stream.of("--data", text.toString())).toList());
    List<String> args =
        new ArrayList<>(
            List.of(
                "train",
                "--plain",
                "--nodes-only",
                "--out",
                dir.resolve("run").toString(),
                "--workers",
                "3",
                "--tokens",
                "300000",
                "--data",
                text.toString()));
    for (String setting :
        List.of(
            "tuning=off",
            "model.gpt.layers=2",
            "model.gpt.heads=2",
            "model.gpt.width=32",
            "model.context=32",
            "workers.speeds=[0.4,1,1]")) {
      args.addAll(List.of("--set", setting));
    }
    Process train = start("train", args, List.of());
    Pattern join = Pattern.compile("node --join (\\S+)");
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> join.matcher(programs.output("train")).find());
    Matcher at = join.matcher(programs.output("train"));
    assertThat(at.find()).isTrue();
    Process ours = start("ours", List.of("node", "--join", at.group(1), "--index", "0"), List.of());
    Process torch =
        start(
            "torch", List.of("node", "--join", at.group(1), "--index", "1", "--workers", "2"), gpt);
    finish("train", train);
    finish("ours", ours);
    finish("torch", torch);
    assertThat(summary().validationLoss()).isLessThan(3.0);
    String metrics = Files.readString(dir.resolve("run/metrics.jsonl"));
    assertThat(List.of("worker-0", "worker-1", "worker-2"))
        .allMatch(worker -> metrics.contains("\"push\"") && metrics.contains(worker));
  }

  @Test
  void aCheckpointShouldScoreTheSameInANewProcess() throws Exception {
    Path text = TinyRuns.text(dir);
    List<String> options = new ArrayList<>(SMALL);
    options.addAll(List.of("--data", text.toString()));
    String run = dir.resolve("run").toString();
    finish(
        "train",
        start(
            "train",
            List.of("train", "--plain", "--workers", "2", "--tokens", "60000", "--out", run),
            example("gpt.py", options)));
    Path checkpoint = dir.resolve("run").resolve(summary().checkpoint());
    options.addAll(List.of("--checkpoint", checkpoint.toString()));
    ProcessBuilder python =
        new ProcessBuilder(example("gpt.py", options)).redirectErrorStream(true);
    python
        .environment()
        .put("PYTHONPATH", Python.HOME.resolve("python").toAbsolutePath().toString());
    String printed = new String(python.start().getInputStream().readAllBytes(), UTF_8);
    assertThat(printed)
        .isEqualTo(
            String.format(Locale.ROOT, "validation %.3f nats%n", summary().validationLoss()));
  }

  @Test
  void onlyTheAdapterShouldBeExchanged() throws Exception {
    String run = dir.resolve("run").toString();
    finish(
        "train",
        start(
            "train",
            List.of("train", "--plain", "--workers", "2", "--tokens", "150000", "--out", run),
            example("lora.py", List.of())));
    assertThat(programs.output("train")).contains("model     process, 3,112 parameters");
    assertThat(summary().validationLoss()).isLessThan(1.5);
  }
}
