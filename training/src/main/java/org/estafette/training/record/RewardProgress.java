package org.estafette.training.record;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import org.estafette.training.record.summary.TaskScore;
import org.jspecify.annotations.Nullable;

/**
 * What a run with rewards has in place of losses. The rewards are among its {@link
 * Telemetry#figures}.
 *
 * @param answers that all workers have written
 * @param heldOut the score on held-out problems; null if it was not measured
 * @param samples some recent answers
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record RewardProgress(
    long answers, @Nullable TaskScore heldOut, List<RewardedAnswer> samples) {
  /** A stored point may lack the samples. */
  public RewardProgress {
    samples = Objects.requireNonNullElse(samples, List.of());
  }

  public RewardProgress with(@Nullable TaskScore score) {
    return new RewardProgress(answers, score, samples);
  }
}
