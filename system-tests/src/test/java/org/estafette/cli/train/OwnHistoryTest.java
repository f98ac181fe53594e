package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.session.RecordedRun;
import org.estafette.actor.session.Resumption;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.server.Server;
import org.estafette.cli.InProcessCli;
import org.estafette.notice.Notice;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.FolderContents;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.TestMetrics;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run that goes on from an earlier checkpoint counts nothing that came after it. */
@Tag("system")
final class OwnHistoryTest {
  @TempDir Path dir;

  private RunFolder folder() {
    return new RunFolder(dir.resolve("run"));
  }

  /** Returns the checkpoint after 640 tokens of a run that has then trained on to 6,400. */
  private Path extendedRun() throws IOException {
    String out = folder().path().toString();
    List<String> command = new ArrayList<>(List.of("train", "--plain", "--out", out));
    TinyRuns.settings(TinyRuns.text(dir), "tokens", "640", "management.enabled", "false")
        .forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
    succeeds(command.toArray(String[]::new));
    Path early = folder().path().resolve(Summary.read(folder().summary()).checkpoint());
    succeeds("train", "--plain", "--resume", "--out", out, "--tokens", "6400");
    return early;
  }

  private static void succeeds(String... command) {
    InProcessCli.Result result = InProcessCli.call(command);
    assertThat(result.status()).as(result.err()).isZero();
  }

  private static long pushedTokens(RunFolder run) throws IOException {
    return FolderContents.load(run).pushes().mapToLong(Metric.PushRecord::tokens).sum();
  }

  private static Metric.ProgressPoint lastPoint(List<Metric> lines) {
    return (Metric.ProgressPoint)
        lines.stream().filter(Metric.ProgressPoint.class::isInstance).toList().getLast();
  }

  @Test
  void aCopyShouldHaveOnlyTheLinesUpToItsCheckpoint() throws IOException {
    RunFolder copy = new RunFolder(dir.resolve("copy"));
    RunBranch.copy(extendedRun(), copy.path());
    assertThat(pushedTokens(copy)).isEqualTo(640);
    Metric.ProgressPoint last = lastPoint(TestMetrics.read(copy.metrics()));
    assertThat(last.tokens()).isEqualTo(640);
    assertThat(last.hasValidation()).isTrue();
    assertThat(pushedTokens(folder())).isEqualTo(6400);
  }

  @Test
  void aRunThatGoesBackInPlaceShouldCountOnlyWhatCameBefore() throws IOException {
    StoredCheckpoint early = CheckpointStore.open(extendedRun());
    RunConfig config = ConfigReader.recorded(folder().config(), ConfigReader.set(Map.of()));
    List<Notice> notices = new ArrayList<>();
    List<Metric> replayed = new ArrayList<>();
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, _ -> {})) {
      StateCheckpoints checkpoints = RecordedRun.checkpoints(folder(), parts);
      Resumption from = Resumption.of(early, folder(), checkpoints, parts.budget()).orElseThrow();
      try (RecordedRun run =
          RecordedRun.open(folder(), parts, checkpoints, from, _ -> {}, notices::add)) {
        run.origin().past().accept(replayed::add);
        run.monitor().event(1e6, Metric.RunKind.NOTE, "the first line comes late");
        assertThat(run.monitor().lossWatch().formerVerdict()).isEmpty();
        assertThat(run.finish(null, RunEnd.INTERRUPTED).finalLoss())
            .isEqualTo(lastPoint(replayed).trainLoss());
      }
    }
    assertThat(lastPoint(replayed).tokens()).isEqualTo(640);
    assertThat(pushedTokens(folder())).isEqualTo(640);
    assertThat(folder().best()).doesNotExist();
    assertThat(folder().path().resolve("best-undone")).isNotEmptyDirectory();
    assertThat(notices).anyMatch(notice -> notice.text().contains("best-undone"));
  }

  @Test
  void aCheckpointShouldKeepThePushesThatHaveNoLineYet() throws IOException {
    Metric.Sum sum = new Metric.Sum(2, 1, Map.of(0L, 1L, 1L, 1L));
    Metric.PushStatus accepted = Metric.PushStatus.ACCEPTED;
    List<Metric.PushRecord> unwritten =
        List.of(
            new Metric.PushRecord(
                0, "worker-0", 2, 1, 2, 64, 3, 1, 1, accepted, null, null, null, null, sum));
    RunFolder folder = RunFolder.createAt(folder().path());
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir));
        Server server = parts.servers().newServer(1, parts.model().initialParameters())) {
      StateCheckpoints checkpoints = RecordedRun.checkpoints(folder, parts);
      RunMonitor first = new RunMonitor(parts.config().tokens(), _ -> {});
      first.saveUnwritten(() -> unwritten);
      checkpoints.write(server.state(), first.counters());
      Resumption from = Resumption.read(folder, checkpoints, parts.budget(), _ -> {});
      try (RecordedRun run = RecordedRun.open(folder, parts, checkpoints, from, _ -> {}, _ -> {})) {
        run.monitor().event(1, Metric.RunKind.NOTE, "its first line");
      }
    }
    assertThat(FolderContents.load(folder).pushes()).isEqualTo(unwritten);
  }
}
