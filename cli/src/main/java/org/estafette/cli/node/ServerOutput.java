package org.estafette.cli.node;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Objects;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.session.Rollback;
import org.estafette.cli.client.ManagementFile;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.RunFailedException;
import org.estafette.cli.progress.Detail;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.RunView;
import org.estafette.training.plan.ProtectionKind;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.security.KeyFolder;
import org.jspecify.annotations.Nullable;

/**
 * What the process with the server tells the outside: where the run is managed while it lasts, and
 * its summary and exit status at the end.
 */
public final class ServerOutput {
  private final RunFolder folder;
  private final RunConfig config;
  private final String repeated;
  private final PrintStream out;
  private final Detail detail;
  private final boolean json;
  private @Nullable ManagementFile published;

  /** {@code repeated} is as for {@link SummaryPrinter#rollback}. */
  public ServerOutput(
      RunFolder folder,
      RunConfig config,
      String repeated,
      PrintStream out,
      Detail detail,
      boolean json) {
    this.folder = folder;
    this.config = config;
    this.repeated = repeated;
    this.out = out;
    this.detail = detail;
    this.json = json;
  }

  /** Writes the file by which {@code estafette status} finds the run, unless the URL is null. */
  public void publish(@Nullable String url, RunView view) throws IOException {
    if (url == null) {
      return;
    }
    ManagementFile file =
        new ManagementFile(
            view.status().identity().run(),
            url,
            ProcessHandle.current().pid(),
            KeyFolder.forManagement(config.network().security())
                .map(k -> k.path().toString())
                .orElse(null),
            config.network().management().user(),
            absolute(config.network().management().passwordFile()));
    file.write(folder.path());
    published = file;
  }

  private static @Nullable String absolute(String path) {
    return path.isEmpty() ? null : Path.of(path).toAbsolutePath().toString();
  }

  /** Deletes that file, unless it is another process's. */
  public void withdraw() throws IOException {
    if (published != null && published.isIn(folder.path())) {
      Platform.current().files().deleteIfExists(ManagementFile.in(folder.path()));
    }
  }

  /** Prints how to resume a run that has failed, unless another server has taken it over. */
  public void failed(StateCheckpoints checkpoints, String resumeWith) {
    try {
      StoredCheckpoint newest = checkpoints.latest().checkpoint();
      if (newest != null && checkpoints.isNewestServer()) {
        out.println("  model     " + newest.folder());
        SummaryPrinter.resumption(out, resumeWith);
      }
    } catch (IOException e) {
      // The failure itself is reported next, and must not be hidden.
    }
  }

  /** A script's epochs may have more tokens than the configuration. */
  private long plannedTokens(Summary summary) {
    return Math.max(config.tokens(), Objects.requireNonNullElse(summary.plannedTokens(), 0L));
  }

  /**
   * Prints the summary and returns the exit status.
   *
   * @param resumeWith the arguments that resume the run
   * @param back takes their place if the run has diverged
   * @throws RunFailedException if the run has neither finished nor been stopped
   */
  public int end(RunResult ended, Summary summary, String resumeWith, @Nullable Rollback back)
      throws IOException {
    SummaryPrinter.print(out, detail, folder, config, summary, ended.checkpoint());
    // Steps of examples may fall a few tokens short of the budget; only another budget ends a run
    // early.
    boolean complete = ended.finished() && ProtectionKind.budget(config).isEmpty();
    if (back != null) {
      SummaryPrinter.rollback(back, repeated).forEach(out::println);
    } else if (ended.checkpoint() != null
        && !complete
        && summary.tokens() < plannedTokens(summary)) {
      SummaryPrinter.resumption(out, resumeWith);
    }
    if (json) {
      System.out.println(summary.toJson());
    }
    if (!ended.failure().isEmpty()) {
      throw new RunFailedException("the last checkpoint could not be written: " + ended.failure());
    }
    if (summary.verdict() != null
        && summary.verdict().findings().stream().anyMatch(FindingKind.SCRIPT_FAILED::is)) {
      throw new RunFailedException(
          "training is complete, but the code after the script's loop has failed");
    }
    return switch (ended.end()) {
      case RunEnd.Finished _ -> ExitStatus.OK.code();
      case RunEnd.Interrupted _, RunEnd.Stopped _ -> ExitStatus.INTERRUPTED.code();
      case RunEnd.Other(String why) -> throw RunFailedException.endedEarly(why);
    };
  }
}
