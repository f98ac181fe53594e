package org.estafette.training.monitor;

import java.util.List;
import org.estafette.training.record.summary.Verdict;
import org.jspecify.annotations.Nullable;

/** How far the users' scripts have come, for checkpoints and the verdict. Thread-safe. */
public final class ScriptProgress {
  /**
   * The latest loop that a script has begun, which a checkpoint keeps.
   *
   * @param loop its number, from 0
   * @param start its first step
   * @param steps its length; negative if it has none, or that is not known yet
   * @param skipped the steps that the earlier loops have left out
   * @param unlimited whether the run goes on until the scripts end, whatever its tokens
   * @param tokensGiven whether the user has ever set the run's tokens
   * @param data that of the first worker in this loop
   */
  public record Saved(
      int loop,
      long start,
      long steps,
      long skipped,
      boolean unlimited,
      boolean tokensGiven,
      ScriptData data) {}

  private volatile @Nullable Saved saved;
  private volatile List<Verdict.Finding> findings = List.of();

  ScriptProgress() {}

  /** Null before a script has begun a loop. */
  public @Nullable Saved saved() {
    return saved;
  }

  /** Replaces what the next checkpoint keeps. */
  public void save(@Nullable Saved latest) {
    saved = latest;
  }

  /** What the verdict says about the scripts. */
  public List<Verdict.Finding> findings() {
    return findings;
  }

  /** Sets the findings for the verdict, at the end of the run. */
  public void judged(List<Verdict.Finding> all) {
    findings = List.copyOf(all);
  }
}
