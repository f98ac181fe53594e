package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A worker that may have harmed the run.
 *
 * @param host its machine; null if that is not known
 * @param reason what was seen and what was expected
 * @param goodVersion the newest version that has none of its doubtful pushes; null if none of its
 *     pushes is in the model
 * @param checkpoint the last good one, relative to the run folder; null if there is none, or none
 *     is needed
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WorkerDoubt(
    String worker,
    @Nullable String host,
    String reason,
    @Nullable Long goodVersion,
    @Nullable String checkpoint) {
  public WorkerDoubt withCheckpoint(@Nullable String good) {
    return new WorkerDoubt(worker, host, reason, goodVersion, good);
  }

  /** The worker with its machine. */
  public String name() {
    return host == null ? worker : worker + " (" + host + ")";
  }

  /** Who is doubted, and why. */
  public String finding() {
    return name() + ": " + reason;
  }

  /** What the doubt means for the model, with the run's folder as the reader would type it. */
  public String advice(String folder) {
    if (goodVersion == null) {
      return "None of its pushes is in the model. Check that machine and its settings.";
    }
    return "Some of its pushes are in the model. "
        + (checkpoint == null
            ? "No checkpoint predates them, so train again without it if the result is poor."
            : "The last good checkpoint is " + folder + "/" + checkpoint + ".");
  }
}
