package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.record.summary.Verdict.Recommended;
import org.jspecify.annotations.Nullable;

/** Finds the checkpoint that a run's verdict recommends. Any other path stands for itself. */
public final class RecommendedModel {
  private final Path given;
  private final RunFolder run;

  /** Null unless the path is a run's folder, and its verdict is on its newest checkpoint. */
  private final @Nullable Verdict verdict;

  /** The checkpoint that the verdict calls the last; null if it is unknown, or gone. */
  private final @Nullable Path last;

  public RecommendedModel(Path given) throws IOException {
    this.given = given;
    this.run = new RunFolder(given);
    Summary summary = Files.isDirectory(run.checkpoints()) ? summaryOf(run) : null;
    String saved = summary == null ? null : summary.checkpoint();
    List<Path> all = summary == null ? List.of() : CheckpointLocator.store(given).list();
    // A resumed run keeps its earlier summary until it ends, and for good if it is killed.
    boolean outdated =
        summary == null
            || (!all.isEmpty()
                && (saved == null
                    ? versionOf(all.getFirst()) > summary.modelVersion()
                    : versionOf(all.getFirst()) > versionOf(Path.of(saved))));
    this.verdict = summary == null || outdated ? null : verdictOf(summary);
    this.last =
        outdated || saved == null || !all.contains(given.resolve(saved))
            ? null
            : given.resolve(saved);
  }

  private static @Nullable Summary summaryOf(RunFolder run) {
    try {
      return Summary.read(run.summary());
    } catch (IOException e) {
      return null; // A run that goes on, or was killed, has none.
    }
  }

  private static long versionOf(Path checkpoint) {
    return Long.parseLong("0" + String.valueOf(checkpoint.getFileName()).replaceAll("\\D", ""));
  }

  /** A summary without a verdict may still have the losses from which one follows. */
  private static @Nullable Verdict verdictOf(Summary summary) {
    FineTuneResult result = summary.fineTune();
    if (summary.verdict() != null || result == null) {
      return summary.verdict();
    }
    Trend trend = Trend.of(result, null, Trend.Chance.UNTESTED);
    return new Verdict(trend.recommended(), trend.findings(null));
  }

  private boolean recommends(Recommended which) {
    return verdict != null && verdict.recommended() == which;
  }

  /**
   * The recommended checkpoint, or the last one of a run that has no verdict.
   *
   * @throws ConfigException if the verdict recommends none
   */
  public Path orRefuse(Consumer<Notice> notices) {
    if (verdict != null && recommends(Recommended.NONE)) {
      throw ConfigException.formatted(
          "the verdict of %s recommends none of its models (expected \"last\" or \"best\"). %s"
              + " To take its last checkpoint all the same, name %s",
          given, String.join(" ", verdict.warnings()), run.checkpoints());
    }
    if (verdict == null && Files.isDirectory(run.best()) && Files.isDirectory(run.checkpoints())) {
      notices.accept(
          Notice.note(
              given
                  + " has no verdict on its newest checkpoint, which is taken; "
                  + run.best()
                  + " has done best in validation"));
    }
    return orLast(notices);
  }

  /** The same, but the last checkpoint if the verdict recommends none. */
  public Path orLast(Consumer<Notice> notices) {
    if (recommends(Recommended.BEST)) {
      notices.accept(
          Notice.note(
              Texts.format(
                  "the verdict recommends %s, which is taken; %s stands for the last checkpoint",
                  run.best(), run.checkpoints())));
      return run.best();
    }
    if (recommends(Recommended.NONE)) {
      notices.accept(
          Notice.note(
              "the verdict of " + given + " recommends none of its models; this is the last"));
    }
    // The run's folder would stand for an earlier checkpoint if the last one is corrupt.
    return last == null ? given : last;
  }

  /** Tells a command that takes the last checkpoint if the verdict recommends another. */
  public void noteIfBest(Consumer<Notice> notices) {
    if (recommends(Recommended.BEST)) {
      notices.accept(
          Notice.note(
              "this is the last checkpoint; the verdict recommends "
                  + run.best()
                  + ", which generate and export take"));
    }
  }
}
