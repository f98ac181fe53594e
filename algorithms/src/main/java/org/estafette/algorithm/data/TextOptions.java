package org.estafette.algorithm.data;

import org.estafette.notice.Require;

/**
 * Settings for turning a text into a dataset.
 *
 * @param sequenceLength tokens of a sequence, T
 * @param shards training shards
 * @param partition how training text is assigned to the shards
 * @param split which text is kept for validation
 * @param validationFraction part kept for validation, strictly between 0 and 1
 * @param seed decides the batches and partitioning; not the split
 */
public record TextOptions(
    int sequenceLength,
    int shards,
    Partition partition,
    TextSplit split,
    double validationFraction,
    long seed) {
  /** The default fraction held out for validation. */
  public static final double DEFAULT_VALIDATION_FRACTION = 0.1;

  public TextOptions {
    Require.argument(sequenceLength >= 1, "sequenceLength=%s (expected >= 1)", sequenceLength);
    Require.argument(shards >= 1, "shards=%s (expected >= 1)", shards);
    Require.argument(
        validationFraction > 0 && validationFraction < 1,
        "validationFraction=%s (expected above 0 and below 1)",
        validationFraction);
  }
}
