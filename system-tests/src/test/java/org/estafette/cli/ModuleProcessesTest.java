package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Module servers as processes that are killed. */
@Timeout(900)
@Tag("nightly")
final class ModuleProcessesTest {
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

  private Path run() {
    return dir.resolve("run");
  }

  /** The one worker is slowed down, so that it leaves the processors to the JVMs that start. */
  private Process train(String... more) throws IOException {
    List<String> all = new ArrayList<>(List.of("train", "--plain", "--processes"));
    all.addAll(List.of("--out", run().toString(), "--paths", "2x2", "--workers", "1"));
    TinyRuns.settings(
            TinyRuns.text(dir),
            "model.gpt.layers",
            "2",
            "tokens",
            "100000000",
            "workers.speeds",
            "[0.3]",
            "paths.servers",
            "2",
            "paths.patience",
            "5m",
            "history.record",
            "true",
            "management.writes",
            "true",
            "management.port",
            "0")
        .forEach((k, v) -> all.addAll(List.of("--set", k + "=" + v)));
    all.addAll(List.of(more));
    return programs.start(programs.prepare("train", List.of(), all));
  }

  /** Waits for pushes after the last line of the metrics that has that text. */
  private void awaitPushesAfter(String text) {
    Path metrics = run().resolve("metrics.jsonl");
    Predicate<String> before = line -> !line.contains(text);
    await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          List<String> lines = Files.exists(metrics) ? Files.readAllLines(metrics) : List.of();
          long pushes =
              lines.stream().allMatch(before)
                  ? 0
                  : lines.reversed().stream()
                      .takeWhile(before)
                      .filter(l -> l.contains("\"push\""))
                      .count();
          assertThat(pushes)
              .as("pushes after \"%s\" in:%n%s", text, programs.output("train"))
              .isGreaterThan(2);
        });
  }

  /** Saves a checkpoint, lets the run go past it, and returns its version. */
  private long save() throws IOException {
    awaitPushesAfter("holds 0-1, 1-1");
    await()
        .atMost(Duration.ofMinutes(5))
        .until(
            () -> InProcessCli.call("checkpoint", "now", "--run", run().toString()).status() == 0);
    awaitPushesAfter("is saved in");
    return newestVersion();
  }

  private long newestVersion() throws IOException {
    return new CheckpointStore(run().resolve("checkpoints"), 9).latest().checkpoint().version();
  }

  private static ProcessHandle child(Process parent, String key) throws IOException {
    for (ProcessHandle child : parent.descendants().toList()) {
      Path command = Path.of("/proc", Long.toString(child.pid()), "cmdline");
      if (Files.readString(command).contains("\0" + key + "\0")) {
        return child;
      }
    }
    throw new AssertionError("no child of process " + parent.pid() + " is " + key);
  }

  private void assertInterruptSaves(Process train, long after) throws Exception {
    List<ProcessHandle> children = Programs.working(train.descendants());
    train.destroy();
    assertThat(train.waitFor(100, TimeUnit.SECONDS)).as(programs.output("train")).isTrue();
    assertThat(train.exitValue())
        .as(programs.output("train"))
        .isEqualTo(ExitStatus.INTERRUPTED.code());
    assertThat(newestVersion()).isGreaterThan(after);
    assertThat(children).noneMatch(ProcessHandle::isAlive);
  }

  @Test
  void shouldReplaceAKilledServerAndResumeWithAnotherNumber() throws Exception {
    Process train = train();
    long saved = save();

    assertThat(child(train, "modules-1").destroyForcibly()).isTrue();

    awaitPushesAfter("server of epoch 2 goes on from version " + saved);
    assertInterruptSaves(train, saved);
    assertThat(programs.output("train"))
        .containsPattern("modules   modules-1 \\(.*\\) is lost with 0-1, 1-1: its process died")
        .contains("to the checkpoint of version " + saved);
    assertThat(InProcessCli.call("history", "check", run().toString()).status()).isZero();

    long interrupted = newestVersion();
    long tokens =
        new ObjectMapper().readTree(run().resolve("summary.json").toFile()).path("tokens").asLong();
    var resumed =
        InProcessCli.call(
            "train",
            "--plain",
            "--resume",
            "--out",
            run().toString(),
            "--tokens",
            String.valueOf(tokens + 320),
            "--set",
            "paths.servers=4");
    assertThat(resumed.status()).as(resumed.toString()).isZero();
    assertThat(resumed.out()).containsPattern("modules-3 \\(.*\\) holds 1-1");
    assertThat(newestVersion()).isEqualTo(interrupted + 2);
  }

  @Test
  void shouldFillTheServersAgainAfterAFailover() throws Exception {
    Process train = train("--standby", "0");
    long saved = save();

    long server = ServerGenerations.process(run().resolve("checkpoints")).orElseThrow();
    assertThat(ProcessHandle.of(server).orElseThrow().destroyForcibly()).isTrue();

    awaitPushesAfter("server of epoch 2 goes on from version " + saved);
    assertInterruptSaves(train, saved);
  }
}
