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
import java.util.Set;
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
  private long loweredBudget;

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

  /** Lowers the budget to a few more rounds; false if the run had already passed that. */
  private boolean finishSoon() throws IOException {
    String folder = run().toString();
    String status = InProcessCli.call("status", "--run", folder, "--json").out();
    loweredBudget = new ObjectMapper().readTree(status).path("tokens").asLong() + 400;
    return InProcessCli.call("change", "--run", folder, "tokens=" + loweredBudget).status() == 0;
  }

  private int status(Process p) throws Exception {
    assertThat(p.waitFor(100, TimeUnit.SECONDS)).as(output()).isTrue();
    return p.exitValue();
  }

  @Test
  void shouldReplaceAWorkerThatIsKilledAndEndWell() throws Exception {
    Path text = TinyRuns.text(dir);
    // The budget is out of reach until the replacement has pushed. Both workers are slowed down, so
    // that they leave the processors to the JVM that is starting.
    Process p =
        start(
            train(
                text,
                "100000000",
                "--processes",
                "--set",
                "workers.speeds=[0.3,0.3]",
                "--set",
                "local-steps.count=5",
                "--set",
                "model.batch=1",
                "--set",
                "model.context=4",
                "--set",
                "evaluation.sample=4",
                "--set",
                "management.writes=true",
                "--set",
                "management.port=0"));
    Duration timeout = Duration.ofSeconds(60);
    await().atMost(timeout).until(() -> pushes("worker-0") > 0 && pushes("worker-1") > 0);
    Set<Path> shared = Programs.shared(p);
    List<ProcessHandle> children = Programs.working(p.descendants());
    assertThat(children).hasSize(2);
    assertThat(process(p, 0).destroyForcibly()).isTrue();
    await().atMost(timeout).until(this::bothPushedAfterARestart);
    await().atMost(timeout).until(this::finishSoon);
    assertThat(status(p)).as(output()).isZero();
    JsonNode summary = new ObjectMapper().readTree(run().resolve("summary.json").toFile());
    assertThat(summary.get("worker_restarts").asInt()).as(summary.toString()).isEqualTo(1);
    assertThat(children).noneMatch(ProcessHandle::isAlive);
    assertThat(shared).isNotEmpty().noneMatch(Files::exists);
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
    assertThat(process(p, 0).destroyForcibly()).isTrue();
    await().atMost(timeout).until(this::bothPushedAfterARestart);
    await().atMost(timeout).until(this::finishSoon);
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

  @Test
  void shouldReplaceAStageThatIsKilledAndEndWell() throws Exception {
    List<String> command = new ArrayList<>(List.of(train(TinyRuns.text(dir), "100000000")));
    command.addAll(List.of("--processes", "--stages", "2"));
    for (String setting :
        List.of(
            "model.gpt.layers=2",
            "model.context=4",
            "local-steps.count=5",
            "evaluation.sample=4",
            "workers.speeds=[0.3]",
            "workers.count=1",
            "workers.timeout=10m", // So that the other stage waits for the replacement.
            "history.record=true",
            "management.writes=true",
            "management.port=0")) {
      command.addAll(List.of("--set", setting));
    }
    Process p = start(command.toArray(String[]::new));
    Duration timeout = Duration.ofMinutes(4); // Stages measure their speed before they train.
    await().atMost(timeout).until(() -> pushes("worker-0") > 0);
    Set<Path> shared = Programs.shared(p);
    List<ProcessHandle> children = Programs.working(p.descendants());
    assertThat(children).hasSize(2);
    assertThat(process(p, 1).destroyForcibly()).isTrue();
    await().atMost(timeout).until(() -> output().contains("worker-0 restarted"));
    await().atMost(timeout).until(this::finishSoon);
    assertThat(status(p)).as(output()).isZero();
    assertThat(output())
        .containsPattern("stages +1: layer 1 and the output on process-")
        .containsPattern("worker-0 lost: stage . .* on process-1 is gone: its process died")
        .doesNotContain("instead of 2");
    assertThat(InProcessCli.call("history", "check", run().toString()).status()).isZero();
    assertThat(children).noneMatch(ProcessHandle::isAlive);
    assertThat(shared).isNotEmpty().noneMatch(Files::exists);
  }

  @Test
  @Timeout(300)
  void shouldInjectPlannedFaultsIntoWorkerProcesses() throws Exception {
    Path plan =
        Files.writeString(
            dir.resolve("plan.conf"),
            """
            faults { seed = 4, list = [
              { kind = lose, probability = 0.05, at = 0, seconds = 1h }
              { kind = corrupt, probability = 0.05, at = 0, seconds = 1h }
              { kind = duplicate, probability = 0.2, at = 0, seconds = 1h }
              { kind = kill, who = worker-1, at-version = 6, downtime = 500ms }
              { kind = freeze, who = worker-0, at-version = 8, seconds = 1 }
            ] }
            """);
    List<String> command =
        new ArrayList<>(
            List.of(
                train(TinyRuns.text(dir), "100000", "--processes", "--faults", plan.toString())));
    // The survivor is so slow that the run cannot end before the other is back.
    command.addAll(List.of("--set", "workers.speeds=[0.05,1]", "--set", "workers.timeout=300ms"));
    Process p = start(command.toArray(String[]::new));
    await().atMost(Duration.ofSeconds(60)).until(() -> pushes("worker-") > 0);
    Set<Path> shared = Programs.shared(p);
    assertThat(p.waitFor(270, TimeUnit.SECONDS)).as(output()).isTrue();
    assertThat(p.exitValue()).as(output()).isZero();
    List<JsonNode> faults = new ArrayList<>();
    for (String line : Files.readAllLines(run().resolve("metrics.jsonl"))) {
      if (line.contains("\"fault\"")) {
        faults.add(new ObjectMapper().readTree(line));
      }
    }
    assertThat(faults)
        .as(output())
        .anyMatch(f -> f.get("reason").asText().matches("worker-1 is back after .* s .*"))
        .noneMatch(f -> f.get("phase").asText().equals("not-carried-out"));
    JsonNode summary = new ObjectMapper().readTree(run().resolve("summary.json").toFile());
    assertThat(summary.get("worker_restarts").asInt()).as(summary.toString()).isEqualTo(1);
    assertThat(shared).isNotEmpty().noneMatch(Files::exists);
  }

  @Test
  void shouldPassTheKeysToWorkerProcesses() throws Exception {
    Path keys = dir.resolve("keys");
    org.estafette.training.security.KeyFolderGenerator.create(keys, List.of(), 9, false);
    Process p = start(train(TinyRuns.text(dir), "60000", "--processes", "--keys", keys.toString()));
    assertThat(status(p)).as(output()).isZero();
    assertThat(pushes("worker-0")).as(output()).isPositive();
    assertThat(pushes("worker-1")).as(output()).isPositive();
  }

  @Test
  void shouldRepairTheTreeAroundAnInnerWorkerThatIsKilledAndAttachItsReplacement()
      throws Exception {
    Path text = TinyRuns.text(dir);
    Process p =
        start(
            train(
                text,
                "100000000",
                "--processes",
                "--set",
                "strategy=relay",
                "--set",
                "topology.kind=chain",
                "--set",
                "workers.count=3",
                "--set",
                "workers.speeds=[0.3,0.3,0.3]",
                "--set",
                "local-steps.count=5",
                "--set",
                "management.writes=true",
                "--set",
                "management.port=0"));
    Duration timeout = Duration.ofSeconds(60);
    await()
        .atMost(timeout)
        .until(() -> pushes("worker-0") > 0 && pushes("worker-1") > 0 && pushes("worker-2") > 0);
    Set<Path> shared = Programs.shared(p);
    ProcessHandle inner = process(p, "has slot 1,");
    assertThat(inner.destroyForcibly()).isTrue();
    // Without the inner one of the chain, its two neighbours are neighbours of each other.
    await()
        .atMost(timeout)
        .untilAsserted(() ->
            assertThat(output())
                .contains(
                    "worker-0 note: neighbours are now worker-2 (epoch 2)",
                    "worker-0 note: neighbours are now worker-1 (epoch 3)"));
    await().atMost(timeout).until(this::bothPushedAfterARestart);
    await().atMost(timeout).until(this::finishSoon);
    assertThat(status(p)).as(output()).isZero();
    JsonNode summary = new ObjectMapper().readTree(run().resolve("summary.json").toFile());
    assertThat(summary.get("worker_restarts").asInt()).as(summary.toString()).isEqualTo(1);
    assertThat(summary.get("exchanges").get("repairs").asInt()).isEqualTo(1);
    assertThat(summary.get("exchanges").get("epoch").asInt()).isEqualTo(3);
    assertThat(summary.get("tokens").asLong()).isGreaterThanOrEqualTo(loweredBudget);
    assertThat(shared).isNotEmpty().noneMatch(Files::exists);
  }

  /** The worker's process whose log says that. */
  private ProcessHandle process(Process parent, String printed) throws IOException {
    for (int i = 0; i < 3; i++) {
      Path log = run().resolve("logs").resolve("process-" + i + ".log");
      if (Files.readString(log).contains(printed)) {
        return process(parent, i);
      }
    }
    throw new AssertionError("no log says: " + printed);
  }

  private static ProcessHandle process(Process parent, int index) throws IOException {
    String key = "\0process-" + index + "\0";
    for (ProcessHandle child : parent.descendants().toList()) {
      if (Files.readString(Path.of("/proc", Long.toString(child.pid()), "cmdline")).contains(key)) {
        return child;
      }
    }
    throw new AssertionError("no child of process " + parent.pid() + " is process-" + index);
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
