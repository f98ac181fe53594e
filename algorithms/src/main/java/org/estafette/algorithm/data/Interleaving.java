package org.estafette.algorithm.data;

/**
 * Merges several sequences as evenly as possible, in given proportions. Any element is found
 * without those before it.
 */
final class Interleaving {
  private final long[] counts;

  /** For each sequence, the sum of its count and those of the later ones. */
  private final long[] rests;

  /**
   * @param counts how many elements each sequence has in one period; none is 0
   */
  Interleaving(long[] counts) {
    this.counts = counts.clone();
    this.rests = counts.clone();
    for (int i = rests.length - 2; i >= 0; i--) {
      rests[i] += rests[i + 1];
    }
  }

  /** The sequence from which that element comes. */
  int sequenceOf(long element) {
    long rest = element;
    int i = 0;
    for (; before(i, rest + 1) == before(i, rest); i++) {
      rest -= before(i, rest);
    }
    return i;
  }

  /** How many of the elements before that one come from the sequence. */
  long countBefore(long element, int sequence) {
    long rest = element;
    for (int i = 0; i < sequence; i++) {
      rest -= before(i, rest);
    }
    return before(sequence, rest);
  }

  /** The fewest elements among which so many come from the sequence; at most 2^60. */
  long elementsWith(long count, int sequence) {
    long low = 0;
    long high = 1L << 60;
    while (low < high) {
      long middle = (low + high) / 2;
      if (countBefore(middle, sequence) < count) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Of the first elements that the sequences from i on give, those of sequence i. */
  private long before(int i, long elements) {
    // The product may exceed 64 bits. A double comes close, and the remainder's low bits are exact.
    long about = (long) ((double) elements * counts[i] / rests[i]);
    return about + Math.floorDiv(elements * counts[i] - about * rests[i], rests[i]);
  }
}
