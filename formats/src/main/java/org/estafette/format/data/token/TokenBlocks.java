package org.estafette.format.data.token;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.estafette.algorithm.random.CounterRandom;

/** Cuts the training tokens into blocks, the smallest units that are assigned to a shard. */
public final class TokenBlocks {
  private static final int SMALLEST = 256;

  /** So many blocks have the smallest size, and as many more follow for each factor of e. */
  private static final int GROWTH = 8192;

  /** The least tokens of a block that begins at a position. */
  private final LongUnaryOperator size;

  private final Map<String, Integer> sources = new LinkedHashMap<>();
  private long[] starts = new long[16];
  private long[] keys = new long[16];
  private int[] sourceOf = new int[16];
  private int count;
  private long tokens;

  private TokenBlocks(LongUnaryOperator size) {
    this.size = size;
  }

  /** Blocks that grow along the text, so that a small text has enough and a huge one few. */
  public static TokenBlocks growing() {
    return new TokenBlocks(start -> Math.max(SMALLEST, start / GROWTH));
  }

  public static TokenBlocks of(int size) {
    return new TokenBlocks(_ -> size);
  }

  /**
   * Takes note of the next tokens. Blocks end between such parts, unless they would get too long.
   *
   * @param document key of the document that the tokens belong to
   * @param offset of the tokens in this document
   */
  public void add(int length, String source, long document, long offset) {
    int from = sources.computeIfAbsent(source, _ -> sources.size());
    if (length == 0) {
      return;
    }
    if (count == 0 || sourceOf[count - 1] != from || tokens >= endOfLast(1)) {
      begin(tokens, CounterRandom.key(document, offset, 0), from);
    }
    for (long at = endOfLast(2); at < tokens + length; at = endOfLast(2)) {
      begin(at, CounterRandom.key(document, offset, at - tokens), from);
    }
    tokens += length;
  }

  /** Where the last block ends if it has that many times its least size. */
  private long endOfLast(int times) {
    return starts[count - 1] + times * size.applyAsLong(starts[count - 1]);
  }

  private void begin(long start, long key, int source) {
    if (count == starts.length) {
      starts = Arrays.copyOf(starts, 2 * count);
      keys = Arrays.copyOf(keys, 2 * count);
      sourceOf = Arrays.copyOf(sourceOf, 2 * count);
    }
    starts[count] = start;
    keys[count] = key;
    sourceOf[count++] = source;
  }

  public long[] starts() {
    return Arrays.copyOf(starts, count);
  }

  public long[] keys() {
    return Arrays.copyOf(keys, count);
  }

  /** The index of each block's source in {@link #sources}. */
  public int[] sourceOf() {
    return Arrays.copyOf(sourceOf, count);
  }

  public List<String> sources() {
    return List.copyOf(sources.keySet());
  }
}
