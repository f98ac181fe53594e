package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.security.KeyFolderGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An unsupervised {@code train} is killed, and a node that was started with {@code --standby} takes
 * over: failover across machines, tested on one.
 */
@Timeout(900)
@Tag("nightly")
final class StandbyNodeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(240);
  private static final Pattern GOES_ON =
      Pattern.compile("server of epoch 2 goes on from version (\\d+)");

  @TempDir Path dir;
  private Programs programs;

  private Path run() {
    return dir.resolve("run");
  }

  private Process start(String name, List<String> args) throws IOException {
    return programs.start(
        programs.prepare(name, List.of("-Destafette.log=" + dir.resolve(name + ".log")), args));
  }

  @BeforeEach
  void prepare() {
    programs = new Programs(dir);
  }

  @AfterEach
  void endAll() {
    programs.close();
  }

  private String output(String name) throws IOException {
    return programs.output(name);
  }

  private List<String> metrics() throws IOException {
    Path metrics = run().resolve("metrics.jsonl");
    return Files.exists(metrics) ? Files.readAllLines(metrics) : List.of();
  }

  private long pushes() throws IOException {
    return metrics().stream()
        .filter(l -> l.contains("\"push\"") && !l.contains("\"refused\""))
        .count();
  }

  private static int freePort() throws Exception {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      return socket.getLocalPort();
    }
  }

  private int status(String name, Process p) throws Exception {
    assertThat(p.waitFor(90, TimeUnit.SECONDS)).as(output(name)).isTrue();
    return p.exitValue();
  }

  private void assertFailover(List<String> coordinators, String... more) throws Exception {
    int here = freePort();
    int there = freePort();
    List<String> quick = new ArrayList<>(List.of(more));
    // Busy cores must not look like a failure.
    quick.addAll(
        List.of(
            "--set",
            "cluster.failure-detection=quick",
            "--set",
            "akka.cluster.failure-detector.acceptable-heartbeat-pause=10s"));
    List<String> train =
        new ArrayList<>(
            List.of(
                "train",
                "--plain",
                "--nodes-only",
                "--port",
                "" + here,
                "--out",
                run().toString()));
    TinyRuns.settings(
            TinyRuns.text(dir),
            "tokens",
            "1000000000",
            "local-steps.count",
            "50",
            "workers.count",
            "1",
            "checkpoint.every",
            "500ms",
            "history.record",
            "true")
        .forEach((k, v) -> train.addAll(List.of("--set", k + "=" + v)));
    train.addAll(quick);
    train.addAll(coordinators);
    Process coordinator = start("coordinator", train);
    await().atMost(TIMEOUT).until(() -> output("coordinator").contains("join  "));

    List<String> node =
        new ArrayList<>(
            List.of(
                "node",
                "--join",
                "127.0.0.1:" + here + ",127.0.0.1:" + there,
                "--stay",
                "--key",
                "one",
                "--set",
                "history.folder=" + dir.resolve("history")));
    node.addAll(quick);
    Process worker = start("worker", node);
    List<String> standby =
        new ArrayList<>(
            List.of(
                "node",
                "--join",
                "127.0.0.1:" + here,
                "--port",
                "" + there,
                "--standby",
                run().toString()));
    standby.addAll(quick);
    Process heir = start("standby", standby);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            metrics().stream().anyMatch(l -> l.contains("127.0.0.1:" + there + " is a member"))
                && metrics().stream().anyMatch(l -> l.contains("is saved in"))
                && pushes() > 2);

    coordinator.destroyForcibly().waitFor();
    await()
        .atMost(TIMEOUT)
        .until(() -> metrics().stream().anyMatch(l -> GOES_ON.matcher(l).find()));
    long then = pushes();
    // It shared the coordinator's media driver: it ends with that, and comes back.
    await().atMost(TIMEOUT).until(() -> pushes() > then + 2);
    assertThat(worker.isAlive()).as(output("worker")).isTrue();
    assertThat(heir.isAlive()).as(output("standby")).isTrue();

    heir.destroy();
    assertThat(status("standby", heir)).as(output("standby")).isEqualTo(130);
    worker.destroy();
    assertThat(status("worker", worker)).as(output("worker")).isEqualTo(130);

    assertThat(output("standby")).contains("epoch 2 goes on from " + run());
    assertEachPushMadeAVersion();
    assertThat(Main.execute("checkpoint", "verify", run().toString())).isZero();
    assertThat(
            Main.commandLine()
                .execute("history", "check", run().toString(), dir.resolve("history").toString()))
        .isZero();
    try (Stream<Path> epochs = Files.list(run().resolve("checkpoints").resolve("epochs"))) {
      assertThat(epochs.filter(e -> e.getFileName().toString().startsWith("epoch-"))).hasSize(2);
    }
  }

  /** Since the takeover, each accepted push made one version: none was lost. */
  private void assertEachPushMadeAVersion() throws IOException {
    long version = 0;
    for (String line : metrics()) {
      Matcher m = GOES_ON.matcher(line);
      if (m.find()) {
        version = Long.parseLong(m.group(1));
      } else if (line.contains("\"push\"") && !line.contains("\"refused\"")) {
        version++;
      }
    }
    assertThat(
            new org.estafette.training.checkpoint.CheckpointStore(run().resolve("checkpoints"), 1)
                .latest()
                .checkpoint()
                .version())
        .isEqualTo(version);
  }

  @Test
  void shouldContinueWhenAPlainTrainIsKilled() throws Exception {
    assertFailover(List.of());
  }

  /**
   * As when the whole machine dies: the launcher, its server and its standby process die together.
   */
  @Test
  void shouldContinueWhenALauncherWithItsServersIsKilled() throws Exception {
    assertFailover(List.of("--processes", "--standby"));
  }

  @Test
  void shouldBeginAnotherClusterIfTheFirstEndsWithItsOldestNode() throws Exception {
    assertFailover(List.of(), "--set", "cluster.survivors=oldest");
    assertThat(output("standby")).contains("no heartbeat for ", "the run continues here");
  }

  @Test
  void shouldContinueAmongNodesWithKeys() throws Exception {
    Path keys = dir.resolve("keys");
    KeyFolderGenerator.create(keys, List.of(), 9, false);
    assertFailover(List.of(), "--keys", keys.toString());
  }
}
