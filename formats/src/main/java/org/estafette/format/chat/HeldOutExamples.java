package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.random.CounterRandom;

/** Chooses the examples for validation where the data has no files for that. */
public final class HeldOutExamples {
  private HeldOutExamples() {}

  /**
   * Holds out a share of the records, at least one. They are ranked by a hash of their tokens, so
   * that the order of the file does not matter and repeated records stay on one side.
   *
   * @param all the examples of each of at least two records
   */
  public static Examples split(List<List<Example>> all, boolean paired, double share, long seed) {
    int records = all.size();
    long[] keys = new long[records];
    for (int i = 0; i < records; i++) {
      keys[i] = key(all.get(i).getFirst(), seed);
    }
    int[] ranked =
        IntStream.range(0, records)
            .boxed()
            .sorted(Comparator.comparingLong(i -> keys[i]))
            .mapToInt(i -> i)
            .toArray();
    int wanted = Math.clamp(Math.round(share * records), 1, records - 1);
    int end = wanted;
    while (end < records && keys[ranked[end]] == keys[ranked[end - 1]]) {
      end++;
    }
    // Where most records are the same, keeping them together would hold out far too much.
    BitSet heldOut = new BitSet();
    IntStream.of(ranked)
        .limit(end <= 2L * wanted && end < records ? end : wanted)
        .forEach(heldOut::set);
    List<Example> training = new ArrayList<>();
    List<Example> validation = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      (heldOut.get(i) ? validation : training).addAll(all.get(i));
    }
    return new Examples(training, validation, paired);
  }

  /** A hash of the tokens. */
  public static long key(Example example, long seed) {
    long key = CounterRandom.key(seed, CounterRandom.key("held-out examples"));
    for (int i = 0; i < example.length(); i++) {
      key = CounterRandom.key(key, example.token(i));
    }
    return key;
  }
}
