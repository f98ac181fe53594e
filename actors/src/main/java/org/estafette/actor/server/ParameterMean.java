package org.estafette.actor.server;

import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The mean x̄ of the workers' parameters and their consensus distance Ξ, computed in one pass with
 * two vectors. Sums run over differences to the first worker's parameters, which keeps precision
 * when the workers nearly agree.
 */
final class ParameterMean implements AutoCloseable {
  private @Nullable Lease reference;
  private @Nullable Lease sum;
  private double squares;
  private int count;

  /** The caller owns the lease of the mean. */
  record Result(Lease mean, double consensus) {}

  /** Adds one worker's parameters, shape (d), and takes over their lease. */
  void add(Lease parameters) {
    count++;
    Lease first = reference;
    if (first == null) {
      reference = parameters;
      return;
    }
    parameters.vector().axpy(-1, first.vector());
    squares += parameters.vector().squaredNorm();
    if (sum == null) {
      sum = parameters;
    } else {
      sum.vector().axpy(1, parameters.vector());
      parameters.close();
    }
  }

  int count() {
    return count;
  }

  /**
   * x̄ = (1/n) Σ x_i and Ξ = √((1/n) Σ ‖x̄ − x_i‖²).
   *
   * @throws IllegalStateException if no worker was added
   */
  Result take() {
    Lease mean = reference;
    if (mean == null) {
      throw new IllegalStateException("workers=0 (expected at least one)");
    }
    reference = null;
    double variance = 0;
    if (sum != null) {
      double n = count;
      variance = squares / n - sum.vector().squaredNorm() / (n * n);
      mean.vector().axpy(1 / n, sum.vector());
      sum.close();
      sum = null;
    }
    // Rounding may make it slightly negative when all agree.
    return new Result(mean, Math.sqrt(Math.max(0, variance)));
  }

  @Override
  public void close() {
    if (reference != null) {
      reference.close();
      reference = null;
    }
    if (sum != null) {
      sum.close();
      sum = null;
    }
  }
}
