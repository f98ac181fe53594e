package org.estafette.lab.experiment.compression;

import java.util.Arrays;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;

/** Reference implementations of published compressors. */
public final class Compressors {
  private Compressors() {}

  /** Numbers in [0, 1) for random rounding. */
  @FunctionalInterface
  public interface Uniform {
    double at(long call, int element);

    static Uniform of(long key) {
      return (call, i) -> CounterRandom.uniform(CounterRandom.key(key, call), i);
    }
  }

  /**
   * QSGD (arXiv 1610.02132), unbiased: v_i ← ‖v‖·sign(v_i)·ξ_i/s, where ξ_i is s·|v_i|/‖v‖ rounded
   * up or down at random.
   *
   * @param levels s
   */
  public static Compressor quantized(int levels, Uniform random) {
    return (v, call) -> {
      double norm = Math.sqrt(Arrays.stream(v).map(x -> x * x).sum());
      for (int i = 0; i < v.length && norm > 0; i++) {
        // Rounds up with a probability equal to the fractional part.
        double exact = levels * Math.abs(v[i]) / norm;
        double level = Math.floor(exact) + (random.at(call, i) < exact - Math.floor(exact) ? 1 : 0);
        v[i] = norm * Math.signum(v[i]) * level / levels;
      }
    };
  }

  /** So many evenly spaced levels between ± the largest magnitude in a block; unbiased. */
  static Compressor evenLevels(int levels, int block, Uniform random) {
    return (v, call) -> {
      for (int from = 0; from < v.length; from += block) {
        int to = Math.min(v.length, from + block);
        double max = Arrays.stream(v, from, to).map(Math::abs).max().orElse(0);
        double distance = 2 * max / (levels - 1);
        for (int i = from; i < to && distance > 0; i++) {
          double exact = (v[i] + max) / distance;
          double up = random.at(call, i) < exact - Math.floor(exact) ? 1 : 0;
          v[i] = (Math.floor(exact) + up) * distance - max;
        }
      }
    };
  }

  /** The k largest elements; ties go to the lower index. */
  public static Compressor largest(int k) {
    return (v, call) -> {
      double[] sizes = Arrays.stream(v).map(Math::abs).sorted().toArray();
      double threshold = sizes[sizes.length - k];
      long equal = k - Arrays.stream(sizes).filter(size -> size > threshold).count();
      for (int i = 0; i < v.length; i++) {
        double size = Math.abs(v[i]);
        if (size < threshold || (size == threshold && equal-- <= 0)) {
          v[i] = 0;
        }
      }
    };
  }

  /** sign(v)·‖v‖₁/d. */
  public static Compressor scaledSign() {
    return (v, call) -> {
      double size = Arrays.stream(v).map(Math::abs).sum() / v.length;
      Arrays.setAll(v, i -> Math.signum(v[i]) * size);
    };
  }

  /** Which coordinates of a vector are sent. */
  @FunctionalInterface
  public interface Choice {
    boolean sends(long call, int element);
  }

  /**
   * Keeps the selected coordinates and zeroes the others.
   *
   * @param scale of what is sent: 1/(the share sent) if these were drawn at random and the result
   *     is to be unbiased, 1 with error feedback
   */
  public static Compressor coordinates(Choice choice, double scale) {
    return (v, call) -> Arrays.setAll(v, i -> choice.sends(call, i) ? scale * v[i] : 0);
  }

  /**
   * k coordinates drawn anew for each vector.
   *
   * @param unbiased whether they are multiplied by d/k, which makes the result unbiased
   * @param key the same for workers that must send the same coordinates
   */
  static Compressor random(int k, boolean unbiased, long key) {
    return (v, call) -> {
      boolean[] drawn = new boolean[v.length];
      for (int i = 0; i < k; i++) {
        drawn[(int) Permutations.at(CounterRandom.key(key, call), v.length, i)] = true;
      }
      coordinates((c, i) -> drawn[i], unbiased ? (double) v.length / k : 1).compress(v, call);
    };
  }
}
