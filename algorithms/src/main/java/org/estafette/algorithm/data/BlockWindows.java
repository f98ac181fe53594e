package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;

/**
 * Numbers the training windows of one source of {@link CorpusBlocks}. Consecutive numbers stay in a
 * block, whose windows are shuffled. The blocks have a random order too, after the first, but those
 * that continue each other stay together.
 *
 * <p>A block whose size is only estimated gets fewer numbers than it probably has windows. Those
 * that are left over come first in the next pass.
 */
final class BlockWindows {
  /** The share of a block's estimated windows that gets numbers. */
  static final double MARGIN = 0.85;

  private final CorpusBlocks corpus;
  private final int source;
  private final int length;
  private final long key;

  /** The blocks that have windows, in their order. */
  private final int[] order;

  /** The first number of each of them, and then the number of all. */
  private final long[] starts;

  /**
   * @param length the tokens of a window's input
   */
  BlockWindows(CorpusBlocks corpus, int source, int length, long seed) {
    this.corpus = corpus;
    this.source = source;
    this.length = length;
    this.key = CounterRandom.key(seed, source);
    CorpusBlocks.Source known = corpus.sources().get(source);
    long[] tokens = known.tokens();
    int[] chains =
        IntStream.rangeClosed(0, tokens.length)
            .filter(block -> block == tokens.length || !corpus.continues(source, block))
            .toArray();
    this.order =
        IntStream.range(0, chains.length - 1)
            .map(i -> i == 0 ? 0 : 1 + (int) Permutations.at(key, chains.length - 2, i - 1))
            .flatMap(chain -> IntStream.range(chains[chain], chains[chain + 1]))
            .filter(block -> tokens[block] > 1)
            .toArray();
    this.starts = new long[order.length + 1];
    for (int i = 0; i < order.length; i++) {
      long windows = windows(tokens[order[i]]);
      boolean exact = known.counted() || order[i] == 0;
      starts[i + 1] = starts[i] + (exact ? windows : Math.max(1, (long) (MARGIN * windows)));
    }
    if (order.length == 0) {
      throw new IllegalArgumentException(
          known.name() + " has no text to train on (expected at least two tokens)");
    }
  }

  private long windows(long tokens) {
    return Math.ceilDiv(tokens - 1, length);
  }

  /** The numbers of one pass. */
  long count() {
    return starts[order.length];
  }

  /** Copies the window with that number, which may lie in any pass, into a row. */
  void copy(long number, Batch.Tokens into, int row) {
    int found = Arrays.binarySearch(starts, number % count());
    int place = found >= 0 ? found : -found - 2;
    long within = number % count() - starts[place];
    long numbers = starts[place + 1] - starts[place];
    int block = order[place];
    long tokens = corpus.tokens(source, block);
    corpus.expect(source, order[(place + 1) % order.length]);
    if (within >= windows(tokens)) {
      corpus.fellShort(source, length);
    }
    if (tokens < 2) {
      block = order[0];
      tokens = corpus.tokens(source, block);
    }
    long windows = windows(tokens);
    long visit = number / count() * numbers + within;
    long shuffle = CounterRandom.key(key, order[place], visit / windows);
    read(block, 0, tokens, Permutations.at(shuffle, windows, visit % windows), into, row);
    if (within + 1 == numbers && order.length > 1) {
      corpus.finished(source, block);
    }
  }

  /** The whole windows of the held-out text, or one if that is shorter. */
  long heldOutCount() {
    return Math.max(1, (corpus.sources().get(source).heldOut() - 1) / length);
  }

  /** Copies a held-out window. Their order is shuffled, and the same for every seed. */
  void copyHeldOut(long number, Batch.Tokens into, int row) {
    CorpusBlocks.Source known = corpus.sources().get(source);
    long window = Permutations.at(source, heldOutCount(), number % heldOutCount());
    read(0, known.tokens()[0], known.heldOut(), window, into, row);
  }

  /**
   * The last window overlaps the one before it, and a text that is too short for one wraps around.
   */
  private void read(int block, long first, long tokens, long window, Batch.Tokens into, int row) {
    long start = first + Math.max(0, Math.min(window * length, tokens - 1 - length));
    for (int done = 0; done < length; ) {
      int count = (int) Math.min(length - done, tokens - 1);
      corpus.read(source, block, start, count, into.inputs(), row * length + done);
      corpus.read(source, block, start + 1, count, into.targets(), row * length + done);
      done += count;
    }
  }
}
