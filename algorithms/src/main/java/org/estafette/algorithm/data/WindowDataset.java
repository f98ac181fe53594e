package org.estafette.algorithm.data;

import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;

/**
 * Text whose batches are windows of T + 1 tokens. Training windows start at offsets drawn from
 * (seed, shard, step, row); validation iterates over non-overlapping windows, in an order that is
 * shuffled once, so that the first few batches are a sample of the whole.
 */
abstract class WindowDataset implements Dataset {
  /** For partitioning, text is cut into about this many pieces per shard. */
  static final int PIECES_PER_SHARD = 32;

  private static final long VALIDATION_KEY = CounterRandom.key("validation order");

  private final int length;
  private final long seed;

  /**
   * @param length tokens of a sequence, T
   */
  WindowDataset(int length, long seed) {
    this.length = length;
    this.seed = seed;
  }

  /** Tokens of a sequence, T. */
  public final int sequenceLength() {
    return length;
  }

  /** Tokens kept for validation. */
  public abstract long validationTokens();

  /** Copies a window of a shard into a row. */
  abstract void copyTraining(int shard, long start, Batch.Tokens into, int row);

  /** Copies a window of the validation text into a row. */
  abstract void copyValidation(long start, Batch.Tokens into, int row);

  @Override
  public final Batch newBatch(int size) {
    return Batch.Tokens.of(size, length);
  }

  @Override
  public final void fill(Batch batch, int shard, long step) {
    Batch.Tokens tokens = check(batch);
    long positions = shardTokens(shard) - length;
    long key = CounterRandom.key(seed, shard, step);
    for (int row = 0; row < tokens.size(); row++) {
      copyTraining(shard, CounterRandom.below(key, row, positions), tokens, row);
    }
  }

  @Override
  public final void fillValidation(Batch batch, long step) {
    Batch.Tokens tokens = check(batch);
    long windows = validationWindows();
    for (int row = 0; row < tokens.size(); row++) {
      long index = (step * tokens.size() + row) % windows;
      copyValidation(Permutations.at(VALIDATION_KEY, windows, index) * length, tokens, row);
    }
  }

  @Override
  public final long validationBatches(int batchSize) {
    return Math.max(1, validationWindows() / batchSize);
  }

  private long validationWindows() {
    return (validationTokens() - 1) / length;
  }

  private Batch.Tokens check(Batch batch) {
    if (batch instanceof Batch.Tokens tokens && tokens.length() == length) {
      return tokens;
    }
    throw new IllegalArgumentException(
        "batch="
            + batch.getClass().getSimpleName()
            + (batch instanceof Batch.Tokens tokens ? " of length " + tokens.length() : "")
            + " (expected Tokens of length "
            + length
            + ", as created by newBatch)");
  }
}
