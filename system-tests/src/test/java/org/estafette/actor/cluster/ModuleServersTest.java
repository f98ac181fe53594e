package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunState;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs with paths whose modules are on module servers, all in this JVM. */
@Timeout(240)
@Tag("system")
class ModuleServersTest {
  @TempDir Path dir;
  private final Queue<String> notes = new ConcurrentLinkedQueue<>();

  private static String[] withPaths(String... more) {
    List<String> all = new ArrayList<>(List.of("paths.modules", "2x2", "model.gpt.layers", "2"));
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }

  private InvitingRun inviting(String... more) throws Exception {
    return new InvitingRun(
        dir,
        2,
        metric -> {
          if (metric instanceof Metric.RunEvent e && e.text().startsWith("modules: ")) {
            notes.add(e.text());
          }
        },
        withPaths(more));
  }

  /** Waits for a note, and forgets it and those before it. */
  private String awaitNote(String part) {
    await()
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(() -> assertThat(notes).anyMatch(note -> note.contains(part)));
    String note = notes.remove();
    while (!note.contains(part)) {
      note = notes.remove();
    }
    return note;
  }

  private static Reply reply(CompletionStage<Reply> command) throws Exception {
    return command.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private StoredCheckpoint trained(int servers) throws Exception {
    String[] settings =
        withPaths(
            "paths.servers", String.valueOf(servers),
            "strategy", "sync",
            "workers.count", "1",
            "tokens", "3200");
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), settings)) {
      return new TinyCluster(parts, dir.resolve("on-" + servers), 1)
          .checkpoints
          .latest()
          .checkpoint();
    }
  }

  @Test
  void shouldWriteTheSameFilesAsARunThatHoldsItsModulesItself() throws Exception {
    StoredCheckpoint own = trained(0);
    StoredCheckpoint spread = trained(3);

    assertThat(spread.files()).isEqualTo(own.files());
    assertThat(own.files().stream().filter(name -> name.startsWith("module-")))
        .hasSizeGreaterThanOrEqualTo(8)
        .allSatisfy(name ->
            assertThat(Files.mismatch(own.folder().resolve(name), spread.folder().resolve(name)))
                .as(name)
                .isEqualTo(-1));
  }

  @Test
  void shouldAnswerCommandsWhileItWaitsForServersWithEnoughMemory() throws Exception {
    try (InvitingRun run = inviting("paths.servers", "1")) {
      RunControl control = run.coordinator.control();
      awaitNote("waiting for 1 module server (`estafette node --modules`)");
      InvitingRun.Guest small = run.joinWithModules("small", "compute.memory", "1MB");
      awaitNote("waiting for more module servers, or larger ones: each of 1 needs");

      assertThat(run.coordinator.view().status().state()).isEqualTo(RunState.WAITING);
      assertThat(run.coordinator.view().status().reason()).contains("these have 0 kB");
      assertThat(reply(control.pause("test")).toString()).contains("all workers have paused");
      assertThat(reply(control.resume("test"))).isInstanceOf(Reply.Done.class);
      assertThat(reply(control.checkpoint("test"))).isInstanceOf(Reply.Conflict.class);
      run.coordinator.stop(RunEnd.INTERRUPTED);
      assertThat(run.coordinator.result().get(60, TimeUnit.SECONDS))
          .isEqualTo(new RunResult(RunEnd.INTERRUPTED, null, ""));
      small.node().result().get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void shouldGoBackAfterALossAndMoveModulesWithoutLosingAnUpdate() throws Exception {
    try (InvitingRun run = inviting("paths.servers", "2", "paths.patience", "0s")) {
      InvitingRun.Guest a = run.joinWithModules("a");
      InvitingRun.Guest b = run.joinWithModules("b");
      awaitNote("holds 0-1, 1-1");
      run.awaitRounds("local-0");
      Reply.Done saved = (Reply.Done) reply(run.coordinator.control().checkpoint("test"));
      long version = CheckpointStore.open(Path.of(saved.detail())).version();
      run.awaitRounds("local-0");

      b.network().down(true);
      b.network().reset();
      assertThat(awaitNote("is lost with 0-1, 1-1")).startsWith("modules: b (");
      assertThat(awaitNote("goes back")).contains("to the checkpoint of version " + version + ";");
      awaitNote("holds 0-0, 0-1, 1-0, 1-1");
      run.awaitRounds("local-0");

      run.joinWithModules("c");
      awaitNote("only unfinished rounds are lost");
      assertThat(awaitNote("holds 0-1, 1-1")).startsWith("modules: c (");
      run.awaitRounds("local-1");

      a.node().stop(RunEnd.INTERRUPTED);
      awaitNote("only unfinished rounds are lost");
      a.node().result().get(60, TimeUnit.SECONDS);
      assertThat(awaitNote("holds 0-0, 0-1, 1-0, 1-1")).startsWith("modules: c (");
      run.awaitRounds("local-0");

      assertThat(run.coordinator.now().updates().wasted()).isNotNull();
      assertThat(run.coordinator.now().restarts()).isZero();
      run.history();
      Path last = run.coordinator.result().get().checkpoint();
      assertThat(CheckpointStore.open(last).version()).isEqualTo(run.coordinator.now().version());
    }
  }

  @Test
  void shouldStartAgainFromTheInitialModelIfThereIsNoCheckpoint() throws Exception {
    try (InvitingRun run = inviting("paths.servers", "1", "strategy", "sync")) {
      InvitingRun.Guest a = run.joinWithModules("a");
      run.awaitRounds("local-0");

      a.network().reset();

      assertThat(awaitNote("goes back")).contains("to the initial model");
      awaitNote("holds 0-0, 0-1, 1-0, 1-1");
      run.awaitRounds("local-1");
      run.history();
    }
  }

  @Test
  void shouldRefuseAServerForARunThatHasNone() throws Exception {
    try (InvitingRun run = new InvitingRun(dir, 0, _ -> {})) {
      InvitingRun.Guest guest = run.joinWithModules("a");

      assertThatThrownBy(() -> guest.node().result().get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(ConfigException.class)
          .hasMessageContaining("--modules for a run without module servers");
    }
  }
}
