package org.estafette.format.model;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;

/**
 * Finds tokens that a model has never learned. All tokens that its training never saw got the same
 * updates, so their rows end up nearly equal. Adapters in the blocks cannot make a model tell such
 * tokens apart, or prefer one of them.
 *
 * <p>A run asks about the tokens of its answers, and about added tokens anywhere in its chats.
 */
public final class UntrainedTokens {
  /**
   * Two rows are alike within this share of a row's usual distance from the mean. The nearest row
   * to those of the turn tokens is at 0.02 and 0.03 in SmolLM2-135M, and at 0.17 and 0.20 after its
   * training on chats.
   */
  private static final double ALIKE = 0.1;

  /** Rows from which the usual distance is estimated. */
  private static final int SAMPLE = 1024;

  /**
   * Bits in which the {@link #fingerprint}s of alike rows may differ. At most 3 are to be expected,
   * and about 30 for other rows.
   */
  private static final int DIFFERING_BITS = 16;

  private UntrainedTokens() {}

  /**
   * Those of some tokens whose row is nearly that of another token.
   *
   * @param read tokens that the model gets as input, whose rows in the token table matter
   * @param written tokens that it is to predict, whose rows in the output matrix matter
   */
  public static List<Integer> among(
      ModelArchitecture form, StoredWeights weights, Set<Integer> read, Set<Integer> written) {
    SortedSet<Integer> ofTable = new TreeSet<>(read);
    SortedSet<Integer> found = new TreeSet<>();
    if (form.isTied()) {
      ofTable.addAll(written);
    } else {
      found.addAll(withTwins(weights.get(form.head()), written));
    }
    found.addAll(withTwins(weights.get(form.table()), ofTable));
    return List.copyOf(found);
  }

  private static Set<Integer> withTwins(StoredMatrix matrix, Collection<Integer> wanted) {
    int[] tokens = wanted.stream().mapToInt(t -> t).filter(t -> t < matrix.rows()).toArray();
    Set<Integer> found = new TreeSet<>();
    double variance = variance(matrix);
    double limit = ALIKE * ALIKE * variance;
    double band = 2 * Math.sqrt(variance / matrix.columns());
    Float32Vector own = Float32Vector.allocate(matrix.columns());
    long[] prints = new long[tokens.length == 0 ? 0 : matrix.rows()];
    for (int row = 0; row < prints.length; row++) {
      matrix.rows(row, 1).widenInto(own);
      prints[row] = fingerprint(own, band);
    }
    Float32Vector other = Float32Vector.allocate(matrix.columns());
    for (int token : tokens) {
      matrix.rows(token, 1).widenInto(own);
      long print = prints[token];
      for (int row = 0; row < prints.length; row++) {
        if (Long.bitCount(print ^ prints[row]) <= DIFFERING_BITS && row != token) {
          matrix.rows(row, 1).widenInto(other);
          if (isWithin(limit, own, other)) {
            found.add(token);
            break;
          }
        }
      }
    }
    matrix.release();
    return found;
  }

  /**
   * A locality-sensitive hash: for up to 64 columns, whether the value is in an odd band of this
   * width. Answers use thousands of tokens, and comparing each with all rows would take minutes.
   */
  private static long fingerprint(Float32Vector row, double band) {
    long bits = Math.min(Long.SIZE, row.length());
    long print = 0;
    for (int bit = 0; bit < bits; bit++) {
      // Each column has its own edges, since untrained rows may all be near zero.
      double place = row.get(bit * row.length() / bits) / band + (bit + 0.5) / bits;
      print |= ((long) Math.floor(place) & 1) << bit;
    }
    return print;
  }

  /** Whether the squared distance is within the limit. Most pairs exceed it after a few columns. */
  private static boolean isWithin(double limit, Float32Vector a, Float32Vector b) {
    double sum = 0;
    for (long i = 0; i < a.length() && sum <= limit; i++) {
      double difference = a.get(i) - b.get(i);
      sum += difference * difference;
    }
    return sum <= limit;
  }

  /** The mean squared distance of the rows from their mean. */
  private static double variance(StoredMatrix matrix) {
    int count = Math.min(SAMPLE, matrix.rows());
    Float32Vector row = Float32Vector.allocate(matrix.columns());
    double[] mean = new double[matrix.columns()];
    double squares = 0;
    for (long i = 0; i < count; i++) {
      matrix.rows((int) (i * matrix.rows() / count), 1).widenInto(row);
      for (int c = 0; c < mean.length; c++) {
        double value = row.get(c);
        mean[c] += value / count;
        squares += value * value / count;
      }
    }
    for (double value : mean) {
      squares -= value * value;
    }
    return Math.max(0, squares);
  }
}
