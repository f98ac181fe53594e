package org.estafette.format.data.corpus;

import java.util.Arrays;

/**
 * Chooses what is held out, what is trained on, and what lies beyond a limit, by a hash of each
 * item. The items with the lowest hashes are held out, and the next ones are trained on. Only the
 * sizes for each narrow range of hashes are kept, so the memory does not grow with the items, and
 * their order does not matter.
 */
public final class HashSample {
  public enum Use {
    VALIDATION,
    TRAINING,
    NONE
  }

  /** Each range is about a thousandth wider than the one before, so small shares are met too. */
  private static final int RANGE_BITS = 10;

  private static final int RANGES = (Integer.SIZE << RANGE_BITS) + 1;

  /** A sum that is this near to its target is not filled up with later, smaller items. */
  private static final double TOLERANCE = 0.05;

  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private final long[] sizes = new long[RANGES];
  private final Use[] uses = new Use[RANGES];
  private long total;

  /** Counts an item. All must be counted before {@link #choose}. */
  public void add(long hash, long size) {
    sizes[range(hash)] += size;
    total += size;
  }

  /**
   * The hash of an item in a sequence, with which the chosen ones lie evenly along it. No number's
   * multiples are spread more evenly than those of the golden ratio.
   *
   * @param first the hash of the first item
   */
  public static long along(long first, long index) {
    return first + index * GOLDEN;
  }

  /**
   * Chooses the use of every item.
   *
   * @param share of what is kept that is held out, from 0 to 1
   * @param limit of the size that is kept
   * @return whether the sizes are at least roughly as asked; many equal items can prevent that
   */
  public boolean choose(double share, long limit) {
    boolean limited = total > limit;
    double wanted = share * Math.min(total, limit);
    if (share == 1 && !limited) {
      Arrays.fill(uses, Use.VALIDATION);
      return true;
    }
    Arrays.fill(uses, Use.NONE);
    long heldOut = take(Use.VALIDATION, wanted, share == 1 ? wanted : (1 + TOLERANCE) * wanted);
    long trained =
        limited
            ? take(Use.TRAINING, share == 1 ? 0 : limit - heldOut, limit - heldOut)
            : take(Use.TRAINING, Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);
    return 2 * heldOut >= wanted && 2 * (heldOut + trained) >= Math.min(total, limit);
  }

  /** Gives a use to the lowest free ranges that fit, and returns their size. */
  private long take(Use use, double wanted, double most) {
    long sum = 0;
    for (int range = 0; range < RANGES && sum < wanted; range++) {
      if (uses[range] != Use.NONE) {
        continue;
      }
      if (sum + sizes[range] <= most) {
        uses[range] = use;
        sum += sizes[range];
      } else if (sum >= (1 - TOLERANCE) * wanted) {
        break;
      }
    }
    return sum;
  }

  public Use of(long hash) {
    return uses[range(hash)];
  }

  /** The exponent and the first bits of the mantissa of the hash's upper half. */
  private static int range(long hash) {
    int bits = Float.floatToIntBits(hash >>> Integer.SIZE | 1) - Float.floatToIntBits(1);
    return bits >>> (Float.PRECISION - 1 - RANGE_BITS);
  }
}
