package org.estafette.topology;

/**
 * The one-peer exponential graph: in each averaging every node sends to the one 2^k ahead of it,
 * with k cycling through 0 … log₂ n − 1. After log₂ n averagings of equal weights all nodes hold
 * the exact mean.
 *
 * @param n number of nodes, a power of two
 */
public record TimeVaryingExponential(int n) {
  public TimeVaryingExponential {
    if (n < 2 || Integer.bitCount(n) != 1) {
      throw new IllegalArgumentException(
          "exponential: n=" + n + " (expected a power of two ≥ 2; otherwise use a static graph)");
    }
  }

  /** Averagings until every node has mixed with all others: log₂ n. */
  public int period() {
    return Integer.numberOfTrailingZeros(n);
  }
}
