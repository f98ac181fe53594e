package org.estafette.training.validation;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.estafette.algorithm.train.Measurement;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.plan.Objective;
import org.estafette.training.run.RunParts;

/**
 * Tells whether a saved validation loss can be compared with a new one. A resumed run may have
 * other held-out data, another loss or another format of its frozen base.
 */
final class LossConditions {
  private final HeldOutBatches batches;

  /** A hash of all that the checksums of the batches do not cover. */
  private final int rest;

  LossConditions(RunParts parts, HeldOutBatches batches) {
    RunConfig config = parts.config();
    MethodChoice loss = config.loss().kind(parts.plan().has(Objective.PREFERENCES));
    this.batches = batches;
    // Only the texts of these values have the same hash in every process.
    this.rest =
        Objects.hash(
            loss.name(),
            loss.values().toString(),
            loss.options(),
            config.model().base().map(Object::toString).orElse(""),
            batches.checksumOfTail());
  }

  /** The measurement of a batch, in the form that is saved. */
  BatchScore score(int batch, Measurement measured) {
    return new BatchScore(
        batches.checksum(batch),
        measured.score().loss(),
        measured.score().accuracy(),
        measured.terms(),
        rest);
  }

  /** The leading scores that would be measured in the same way today. */
  List<BatchScore> stillValid(List<BatchScore> scores) {
    int valid = 0;
    while (valid < Math.min(scores.size(), batches.count())
        && scores.get(valid).checksum() == batches.checksum(valid)
        && Objects.requireNonNullElse(scores.get(valid).conditions(), rest) == rest) {
      valid++;
    }
    return scores.subList(0, valid);
  }

  /** One checksum for a loss on the first {@code count} batches. */
  int checksum(int count) {
    return IntStream.range(0, count)
        .map(batches::checksum)
        .reduce(rest, (sum, each) -> 31 * sum + each);
  }
}
