package org.estafette.algorithm.path;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.Documents;
import org.estafette.algorithm.random.CounterRandom;

/**
 * Which tokens occur in the beginning of a document, hashed into {@link #COUNT} places. As a
 * vector, it has equal entries at those places, and the length 1.
 *
 * @param opening what most documents begin with, such as a system prompt; it is skipped
 * @param prefix tokens that are read after that
 * @param pairs whether pairs of neighbours take the place of tokens, as single bytes say too little
 */
public record Features(int[] opening, int prefix, boolean pairs) {
  public static final int COUNT = 512;

  /** The limit of the opening and of the prefix. */
  static final int LONGEST = Documents.BEGINNING / 2;

  private static final long KEY = CounterRandom.key("features of a document");

  /** The places that a document's tokens are hashed to, in order. */
  public int[] of(int[] tokens) {
    int differs = Arrays.mismatch(opening, tokens);
    int from = differs < 0 ? tokens.length : differs;
    int to = Math.min(tokens.length, from + prefix);
    BitSet found = new BitSet(COUNT);
    for (int i = pairs ? from + 1 : from; i < to; i++) {
      long gram = pairs ? (long) tokens[i - 1] << Integer.SIZE | tokens[i] : tokens[i];
      found.set((int) CounterRandom.below(KEY, gram, COUNT));
    }
    return found.stream().toArray();
  }

  /** The longest beginning that more than half of the documents have. */
  public static int[] opening(List<int[]> documents) {
    List<int[]> sharing = documents;
    for (int length = 0; ; length++) {
      int at = length;
      Map<Integer, Integer> counts = new HashMap<>();
      sharing.stream()
          .filter(d -> d.length > at)
          .forEach(d -> counts.merge(d[at], 1, Integer::sum));
      List<int[]> longer =
          sharing.stream()
              .filter(d -> d.length > at && 2 * counts.getOrDefault(d[at], 0) > documents.size())
              .toList();
      if (longer.isEmpty() || length == LONGEST) {
        return length == 0 ? new int[0] : Arrays.copyOf(sharing.getFirst(), length);
      }
      sharing = longer;
    }
  }
}
