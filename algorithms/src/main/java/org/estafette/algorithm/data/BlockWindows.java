package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.StreamPosition.Numbering;
import org.estafette.algorithm.data.StreamPosition.Span;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;
import org.estafette.notice.Require;

/**
 * Numbers the training windows of one source of {@link CorpusBlocks}. Consecutive numbers stay in a
 * block, whose windows are shuffled. The blocks have a random order too, after the first, but those
 * that continue each other stay together.
 *
 * <p>A block whose size is only estimated gets fewer numbers than it probably has windows. Those
 * that are left over come first in the next pass. If the blocks are counted later, those get
 * further numbers at the end of the pass, so that the others keep their meaning.
 */
final class BlockWindows {
  /** The share of a block's estimated windows that gets numbers. */
  static final double MARGIN = 0.85;

  private final CorpusBlocks corpus;
  private final int source;
  private final int length;
  private final long key;
  private final Numbering numbering;

  /** The blocks that have windows, in their order. One that was counted later may come twice. */
  private final int[] order;

  /** For each such block, how many of its first windows have their numbers elsewhere. */
  private final long[] skipped;

  /** The number of each such block's first window, and at the end the count of all windows. */
  private final long[] starts;

  /**
   * @param length the tokens of a window's input
   * @param key decides the order
   */
  BlockWindows(CorpusBlocks corpus, int source, int length, long key, Numbering numbering) {
    this.corpus = corpus;
    this.source = source;
    this.length = length;
    this.key = key;
    this.numbering = numbering;
    CorpusBlocks.Source known = corpus.sources().get(source);
    long[] tokens =
        numbering == Numbering.COUNTED_LATER ? corpus.estimates(source) : known.tokens();
    int[] chains =
        IntStream.rangeClosed(0, tokens.length)
            .filter(block -> block == tokens.length || !corpus.continues(source, block))
            .toArray();
    int[] first =
        IntStream.range(0, chains.length - 1)
            .map(i -> i == 0 ? 0 : 1 + (int) Permutations.at(key, chains.length - 2, i - 1))
            .flatMap(chain -> IntStream.range(chains[chain], chains[chain + 1]))
            .filter(block -> tokens[block] > 1)
            .toArray();
    Require.argument(
        first.length != 0,
        "%s has no text to train on (expected at least two tokens)",
        known.name());
    IntToLongFunction numbers =
        block ->
            numbering == Numbering.COUNTED || block == 0
                ? windows(tokens[block])
                : Math.max(1, (long) (MARGIN * windows(tokens[block])));
    IntToLongFunction leftOver =
        block ->
            numbering == Numbering.COUNTED_LATER
                ? windows(known.tokens()[block]) - numbers.applyAsLong(block)
                : 0;
    this.order =
        IntStream.concat(
                Arrays.stream(first),
                Arrays.stream(first).filter(block -> leftOver.applyAsLong(block) > 0))
            .toArray();
    this.skipped = new long[order.length];
    this.starts = new long[order.length + 1];
    for (int i = 0; i < order.length; i++) {
      skipped[i] = i < first.length ? 0 : numbers.applyAsLong(order[i]);
      starts[i + 1] = starts[i] + (i < first.length ? numbers : leftOver).applyAsLong(order[i]);
    }
  }

  private long windows(long tokens) {
    return Math.ceilDiv(tokens - 1, length);
  }

  long key() {
    return key;
  }

  Numbering numbering() {
    return numbering;
  }

  /** The numbers of one pass. */
  long count() {
    return starts[order.length];
  }

  private int placeOf(long number) {
    int found = Arrays.binarySearch(starts, number % count());
    return found >= 0 ? found : -found - 2;
  }

  /** The first numbers of the chains of blocks; none if no block continues another. */
  long[] entries() {
    long[] entries =
        IntStream.range(0, order.length)
            .filter(place -> !corpus.continues(source, order[place]))
            .mapToLong(place -> starts[place])
            .toArray();
    return entries.length == order.length ? new long[0] : entries;
  }

  /** All numbers of the blocks of which some were used, in a numbering with another length. */
  List<Span> blocksOf(BlockWindows other, List<Span> used) {
    BitSet blocks = new BitSet();
    for (Span span : used) {
      for (long at = span.from(); at < Math.min(span.to(), other.count()); ) {
        int place = other.placeOf(at);
        blocks.set(other.order[place]);
        at = other.starts[place + 1];
      }
    }
    return IntStream.range(0, order.length)
        .filter(place -> blocks.get(order[place]))
        .mapToObj(place -> new Span(starts[place], starts[place + 1]))
        .toList();
  }

  /** Copies the window with that number, which may lie in any pass, into a row. */
  void copy(long number, Batch.Tokens into, int row) {
    int place = placeOf(number);
    long within = number % count() - starts[place];
    long numbers = starts[place + 1] - starts[place];
    int block = order[place];
    long tokens = corpus.tokens(source, block);
    corpus.expect(source, order[(place + 1) % order.length]);
    if (skipped[place] + within >= windows(tokens)) {
      corpus.fellShort(source, length);
    }
    if (tokens < 2) {
      block = order[0];
      tokens = corpus.tokens(source, block);
    }
    long windows = windows(tokens);
    long ofPass = numbering == Numbering.COUNTED_LATER ? windows : numbers;
    long visit = number / count() * ofPass + skipped[place] + within;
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
