package org.estafette.cli.node;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.Optional;
import org.estafette.actor.cluster.StandbyRole;
import org.estafette.actor.server.ResumePosition;
import org.estafette.actor.session.RecordedRun;
import org.estafette.actor.session.Resumption;
import org.estafette.cli.print.ProgressPrinter;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.cli.process.RunFailedException;
import org.estafette.cli.progress.Detail;
import org.estafette.cli.progress.ProgressDisplay;
import org.estafette.notice.Notices;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.files.DataCheck;
import org.estafette.training.migration.folder.FolderUpgrade;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/**
 * Continues a run from its folder when its server starts in this process: loads the newest intact
 * checkpoint and the run's counters at that time, and appends to the metrics.
 */
final class Takeover implements StandbyRole.Successor, AutoCloseable {
  private final RunFolder folder;
  private final RunParts parts;
  private final String hocon;
  private final StateCheckpoints checkpoints;
  private final String repeated;
  private final boolean plain;
  private final Detail detail;
  private final PrintStream out;

  // Written by the server's thread before other threads can read them.
  private volatile @Nullable ProgressDisplay display;
  private volatile @Nullable RecordedRun record;

  /**
   * @param hocon the configuration as this process has read it
   * @param repeated as for {@link SummaryPrinter#rollback}
   */
  Takeover(
      RunFolder folder,
      RunParts parts,
      String hocon,
      StateCheckpoints checkpoints,
      String repeated,
      boolean plain,
      Detail detail,
      PrintStream out) {
    this.folder = folder;
    this.parts = parts;
    this.hocon = hocon;
    this.checkpoints = checkpoints;
    this.repeated = repeated;
    this.plain = plain;
    this.detail = detail;
    this.out = out;
  }

  /** Whether the run's configuration was changed after this process read it. */
  boolean outdated() throws IOException {
    return !folder.readConfig().equals(hocon);
  }

  /**
   * The summary is written before the last server's node leaves the cluster. A summary older than
   * the newest server's claim belongs to an earlier end, after which the run was resumed.
   */
  @Override
  public boolean over() {
    return over(folder);
  }

  /** Like {@link #over()}, but needs only the run's folder. */
  static boolean over(RunFolder folder) {
    try {
      Optional<FileTime> server = ServerGenerations.claimedAt(folder.checkpoints());
      return Files.exists(folder.summary())
          && server.isPresent()
          && Files.getLastModifiedTime(folder.summary()).compareTo(server.get()) >= 0;
    } catch (IOException e) {
      return false; // The takeover will report what cannot be read.
    }
  }

  @Override
  public StandbyRole.TakeoverState succeed(long generation) throws IOException {
    if (outdated()) {
      throw new RunFailedException(
          folder.config()
              + " has changed since this process read it; another process must take over");
    }
    if (generation > 1) { // This process may have stood by for days.
      DataCheck.ofFiles(folder, parts.config(), DataCheck.Occasion.TAKEOVER, Notices.printer(out));
    }
    FolderUpgrade.run(folder);
    CheckpointStore.Search search = checkpoints.latest();
    StateCheckpoints.reports(search).forEach(Notices.printer(out));
    StoredCheckpoint from = search.checkpoint();
    Resumption resumed =
        from == null
            ? null
            : new Resumption(from, checkpoints.read(from), checkpoints.counters(from));
    ProgressDisplay shown = ProgressDisplay.of(out, plain, detail, parts.config().tokens());
    display = shown;
    RecordedRun run =
        RecordedRun.open(
            folder,
            parts,
            checkpoints,
            resumed,
            metric -> ProgressPrinter.show(shown, metric),
            shown::show);
    run.onDivergence(back -> SummaryPrinter.rollback(back, repeated).forEach(shown::message));
    record = run;
    if (generation > 1) {
      shown.message(
          "  server    epoch "
              + generation
              + (from == null
                  ? " starts from scratch: there is no checkpoint"
                  : " goes on from " + from.folder() + ", version " + from.version()));
    }
    return new StandbyRole.TakeoverState(
        run.monitor(),
        resumed == null ? null : resumed.state(),
        run.origin(),
        generation > 1 ? LastPositionReader.read(folder.metrics()) : ResumePosition.START);
  }

  ProgressDisplay display() {
    return Objects.requireNonNull(display, "the server has not started in this process");
  }

  RecordedRun record() {
    return Objects.requireNonNull(record, "the server has not started in this process");
  }

  @Override
  public void close() throws IOException {
    try (ProgressDisplay shown = display;
        RecordedRun run = record) {
      // Only closes what was opened.
    }
  }
}
