package org.estafette.algorithm.search;

import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import org.estafette.notice.Require;

/**
 * What a random search with a smaller budget would have found (Sivaprasad et al. 2020, arXiv
 * 1910.11758). With the n errors e₀ ≤ e₁ ≤ … of the trials, the expected best of k of them is E_k =
 * Σ e_i C(n−i−1, k−1) / C(n, k). The ω-tunability is Σ ω_k E_k over k = 1 … n. Lower is better.
 *
 * <p>A report's {@code early} has linearly falling weights, {@code late} has rising ones, and
 * {@code peak} is the best result. A trial without a result counts as the worst.
 */
public final class Tunability {
  private final double[] sorted;

  /**
   * Of the trials of one search.
   *
   * @param errors at least one is finite; a trial without a result is NaN or infinite, and counts
   *     as the worst that has one
   */
  public Tunability(double... errors) {
    double worst =
        Arrays.stream(errors)
            .filter(Double::isFinite)
            .max()
            .orElseThrow(
                () -> new IllegalArgumentException("no finite error (expected at least one)"));
    this.sorted = Arrays.stream(errors).map(e -> Double.isFinite(e) ? e : worst).sorted().toArray();
  }

  /** E_k, for 1 ≤ k ≤ n. E₁ is the mean and E_n the least error. */
  public double expectedBest(int k) {
    int n = sorted.length;
    Require.argument(k >= 1 && k <= n, "k=%s (expected 1 … %s)", k, n);
    // The chance that e_i is the best follows from that of e_(i−1); the binomials would overflow.
    double chance = (double) k / n;
    double sum = chance * sorted[0];
    for (int i = 1; i <= n - k; i++) {
      chance *= (double) (n - i - k + 1) / (n - i);
      sum += chance * sorted[i];
    }
    return sum;
  }

  /** All weight is on the whole budget. */
  public double peak() {
    return sorted[0];
  }

  /** Small budgets count most: ω_k = 2(n + 1 − k) / (n(n + 1)). */
  public double early() {
    return weighted(k -> sorted.length + 1 - k);
  }

  /** Large budgets count most: ω_k = 2k / (n(n + 1)). */
  public double late() {
    return weighted(k -> k);
  }

  private double weighted(IntToDoubleFunction weight) {
    int n = sorted.length;
    double sum = 0;
    for (int k = 1; k <= n; k++) {
      sum += weight.applyAsDouble(k) * expectedBest(k);
    }
    return 2 * sum / (n * (n + 1.0));
  }
}
