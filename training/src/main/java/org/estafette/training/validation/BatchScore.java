package org.estafette.training.validation;

import java.util.List;
import org.estafette.algorithm.model.Score;

/**
 * A model's score on one batch of validation data.
 *
 * @param checksum of the batch; a resumed run may have other data, or pack it differently
 * @param accuracy NaN if the model does not classify
 * @param weight the terms over which the score is a mean
 */
record BatchScore(int checksum, double loss, double accuracy, long weight) {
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
