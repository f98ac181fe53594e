package org.estafette.training.validation;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.estafette.algorithm.model.Score;
import org.jspecify.annotations.Nullable;

/**
 * A model's score on one batch of validation data.
 *
 * @param checksum of the batch; a resumed run may have other data, or pack it differently
 * @param accuracy NaN if the model does not classify
 * @param weight the terms over which the score is a mean
 * @param conditions a hash of what else decides the loss; null if it was not recorded, or if the
 *     checksum covers that
 */
record BatchScore(
    int checksum,
    double loss,
    double accuracy,
    long weight,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer conditions) {
  /** The mean over the first {@code batches} scores. */
  static Score mean(List<BatchScore> scores, int batches) {
    double loss = 0;
    double accuracy = 0;
    long weight = 0;
    for (BatchScore score : scores.subList(0, batches)) {
      loss += score.weight * score.loss;
      accuracy += score.weight * score.accuracy;
      weight += score.weight;
    }
    return new Score(loss / weight, accuracy / weight);
  }
}
