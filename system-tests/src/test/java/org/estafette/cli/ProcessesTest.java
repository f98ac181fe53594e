package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs as real processes that are killed and interrupted. */
@Timeout(150)
@Tag("nightly")
final class ProcessesTest {
  @TempDir Path dir;
  private Programs programs;

  private Path run() {
    return dir.resolve("run");
  }

  private Process start(String... args) throws IOException {
    return programs.start(programs.prepare("all", List.of(), List.of(args)));
  }

  private String[] train(Path text, String tokens, String... more) {
    List<String> all = new ArrayList<>(List.of("train", "--plain", "--out", run().toString()));
    TinyRuns.settings(text, "tokens", tokens, "local-steps.count", "50", "workers.timeout", "5s")
        .forEach((k, v) -> all.addAll(List.of("--set", k + "=" + v)));
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }

  @BeforeEach
  void prepare() {
    programs = new Programs(dir);
  }

  @AfterEach
  void endAll() {
    programs.close();
  }

  private String output() throws IOException {
    return programs.output("all");
  }

  private long pushes(String worker) throws IOException {
    Path metrics = run().resolve("metrics.jsonl");
    if (!Files.exists(metrics)) {
      return 0;
    }
    try (Stream<String> lines = Files.lines(metrics)) {
      return lines.filter(l -> l.contains("\"push\"") && l.contains(worker)).count();
    }
  }

  private boolean bothPushedAfterARestart() throws IOException {
    List<String> pushes =
        Files.readAllLines(run().resolve("metrics.jsonl")).stream()
            .dropWhile(l -> !l.contains("\"restarted\""))
            .filter(l -> l.contains("\"push\""))
            .toList();
    return Stream.of("worker-0", "worker-1")
        .allMatch(worker -> pushes.stream().anyMatch(l -> l.contains(worker)));
  }

  private int status(Process p) throws Exception {
    assertThat(p.waitFor(100, TimeUnit.SECONDS)).as(output()).isTrue();
    return p.exitValue();
  }

  @Test
  @Timeout(300)
  void theMailboxOfTheGuideShouldOutliveAWorkerAndBeResumed() throws Exception {
    String classes = dir.resolve("my").toString();
    Path example = InProcessCli.ROOT.resolve("docs/examples/deadline");
    assertThat(InProcessCli.call("compile", example.toString(), "--to", classes).status()).isZero();
    List<String> command = new ArrayList<>(List.of(train(TinyRuns.text(dir), "100000000")));
    command.add("--processes");
    for (String setting :
        List.of(
            "mailbox=deadline",
            "mailboxes.deadline.policy=org.example.Deadline",
            "outer.rule=sgd",
            "outer.weight=1",
            "workers.count=3",
            "workers.speeds=[0.3,0.3,0.2]",
            "local-steps.count=5",
            "model.batch=1",
            "model.context=4",
            "evaluation.sample=4",
            "history.record=true",
            "management.writes=true",
            "management.port=0")) {
      command.addAll(List.of("--set", setting));
    }
    ProcessBuilder training = programs.prepare("all", List.of(), command);
    training.environment().put("ESTAFETTE_CLASSPATH", classes);
    Process p = programs.start(training);
    Duration timeout = Duration.ofSeconds(100);
    await()
        .atMost(timeout)
        .until(() -> pushes("worker-0") > 0 && pushes("worker-1") > 0 && pushes("worker-2") > 0);
    assertThat(FaultyProcessesTest.child(p.toHandle(), "process-0").destroyForcibly()).isTrue();
    await().atMost(timeout).until(this::bothPushedAfterARestart);
    long loweredBudget = FaultyProcessesTest.finishSoon(run());
    assertThat(status(p)).as(output()).isZero();
    assertThat(InProcessCli.call("history", "check", run().toString()).out())
        .contains("violations none");

    String more = Long.toString(loweredBudget + 400);
    ProcessBuilder resumed =
        programs.prepare(
            "all",
            List.of(),
            List.of("train", "--resume", "--plain", "--out", run().toString(), "--tokens", more));
    resumed.environment().put("ESTAFETTE_CLASSPATH", classes);
    assertThat(status(programs.start(resumed))).as(output()).isZero();
  }

  /** By Ctrl+C, and then by closing the terminal. */
  @Test
  void shouldCheckpointWhenInterruptedAndFinishWhenResumed() throws Exception {
    Path text = TinyRuns.text(dir);
    String[] command = train(text, "600000");
    for (String signal : new String[] {Programs.interrupt(), Programs.hangUp()}) {
      Process p = start(command);
      long before = pushes("worker-");
      await().atMost(Duration.ofSeconds(60)).until(() -> pushes("worker-") > before + 2);
      assertThat(new ProcessBuilder("kill", signal, Long.toString(p.pid())).start().waitFor())
          .isZero();
      assertThat(status(p)).as(output()).isEqualTo(130);
      assertThat(output()).contains("train --resume --out " + run());
      command = new String[] {"train", "--resume", "--plain", "--out", run().toString()};
    }
    assertThat(run().resolve("logs").resolve("estafette.log")).isNotEmptyFile();
    assertThat(Main.execute("checkpoint", "verify", run().toString())).isZero();
    assertThat(status(start("train", "--resume", "--plain", "--out", run().toString())))
        .as(output())
        .isZero();
    JsonNode summary = new ObjectMapper().readTree(run().resolve("summary.json").toFile());
    assertThat(summary.get("tokens").asLong()).isGreaterThanOrEqualTo(600_000);
  }
}
