package org.estafette.algorithm.data;

import java.util.Optional;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Text whose batches are windows of T + 1 tokens. Training windows start at offsets drawn from
 * (seed, shard, step, row); validation iterates over non-overlapping windows, in an order that is
 * shuffled once, so that the first few batches are a sample of the whole.
 */
abstract class WindowDataset implements CountedValidation, IndexedDataset {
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

  /** With the windows and the seed of another. */
  WindowDataset(WindowDataset other) {
    this(other.length, other.seed);
  }

  public final int sequenceLength() {
    return length;
  }

  public abstract long validationTokens();

  abstract void readTraining(int shard, long from, int count, int[] into, int at);

  abstract void readValidation(long from, int count, int[] into, int at);

  /** Copies the window that begins at a token of a shard into a row. */
  void copyTraining(int shard, long start, Batch.Tokens into, int row) {
    readWindow(shard, start, into.length(), into, row * into.length());
  }

  void copyValidation(long start, Batch.Tokens into, int row) {
    int at = row * into.length();
    readValidation(start, into.length(), into.inputs(), at);
    readValidation(start + 1, into.length(), into.targets(), at);
  }

  @Override
  public final Batch newBatch(int size) {
    return Batch.Tokens.of(size, length);
  }

  @Override
  public void fill(Batch batch, int shard, long step) {
    Batch.Tokens tokens = check(batch);
    long positions = shardTokens(shard) - length;
    long key = CounterRandom.key(seed, shard, step);
    for (int row = 0; row < tokens.size(); row++) {
      copyTraining(shard, CounterRandom.below(key, row, positions), tokens, row);
    }
  }

  /**
   * Fills a batch with the next windows of passes over a shard, each in a new random order, so that
   * a pass has each token once. After the first pass the windows begin at a random offset and wrap
   * around, since a model learns more from a text that is not always cut at the same places.
   */
  final void fillInPasses(Batch batch, int shard, long step) {
    Batch.Tokens into = check(batch);
    long windows = samples(shard);
    long targets = shardTokens(shard) - 1;
    long first = step * into.size();
    for (int row = 0; row < into.size(); row++) {
      long pass = (first + row) / windows;
      long key = CounterRandom.key(CounterRandom.key(seed, shard), pass);
      long window = Permutations.at(key, windows, (first + row) % windows);
      long start = Math.min(window * length, targets - length);
      if (pass > 0) {
        start = (start + CounterRandom.below(key, -1, length)) % targets;
      }
      int before = (int) Math.min(length, targets - start);
      readWindow(shard, start, before, into, row * length);
      if (before < length) {
        readWindow(shard, 0, length - before, into, row * length + before);
      }
    }
  }

  private void readWindow(int shard, long start, int count, Batch.Tokens into, int at) {
    readTraining(shard, start, count, into.inputs(), at);
    readTraining(shard, start + 1, count, into.targets(), at);
  }

  @Override
  public final long samples(int shard) {
    return Math.ceilDiv(shardTokens(shard) - 1, length);
  }

  /** The last window overlaps the one before it, so that the end of the text is not left out. */
  @Override
  public final void copySample(int shard, long sample, long position, Batch into, int row) {
    long start = Math.min(sample * length, shardTokens(shard) - 1 - length);
    copyTraining(shard, start, check(into), row);
  }

  @Override
  public final void fillValidation(Batch batch, long step) {
    Batch.Tokens tokens = check(batch);
    long windows = validationSamples();
    if (windows == 0) {
      throw new IllegalArgumentException(
          Texts.format(
              "validation text=%s tokens (expected at least %s to fill a batch): use more text or a"
                  + " shorter model.context",
              validationTokens(), length + 1));
    }
    for (int row = 0; row < tokens.size(); row++) {
      long index = (step * tokens.size() + row) % windows;
      copyValidation(validationStart(index), tokens, row);
    }
  }

  /** Where the validation sample with that number begins. */
  final long validationStart(long index) {
    return Permutations.at(VALIDATION_KEY, validationSamples(), index) * length;
  }

  @Override
  public final long validationBatches(int batchSize) {
    return Math.max(1, validationSamples() / batchSize);
  }

  @Override
  public final long validationSamples() {
    return (validationTokens() - 1) / length;
  }

  @Override
  public final Optional<Batch.Tokens> validationTail() {
    int left = (int) ((validationTokens() - 1) % length);
    if (left == 0) {
      return Optional.empty();
    }
    Batch.Tokens tail = Batch.Tokens.of(1, left);
    copyValidation(validationSamples() * length, tail, 0);
    return Optional.of(tail);
  }

  /** Refuses a validation text in which there is nothing to predict. */
  static void requireValidation(long tokens) {
    Require.argument(
        tokens >= 2,
        "validation text=%s tokens (expected at least 2, one to read and one to predict): use more"
            + " text",
        tokens);
  }

  private Batch.Tokens check(Batch batch) {
    return tokensOf(batch, length);
  }

  /** A batch that is to be filled with sequences of that length. */
  static Batch.Tokens tokensOf(Batch batch, int length) {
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
