package org.estafette.memory;

import org.apiguardian.api.API;
import org.estafette.kernel.AdamStep;
import org.estafette.kernel.LinearStep;
import org.jspecify.annotations.Nullable;

/**
 * A flat vector and the operations that the algorithms need. Algorithms are written once against
 * this interface: they run in float32 on real models and in float64 against exact traces.
 *
 * <p>All operations are in place on {@code this}. All operands must have the same length and,
 * except in {@link #copyFrom}, the same precision; otherwise {@link IllegalArgumentException} is
 * thrown before anything changes. Not thread-safe.
 */
@API(status = API.Status.STABLE)
public sealed interface FlatVector extends ReadableVector permits Float32Vector, Float64Vector {
  /** Number of elements. */
  @Override
  long length();

  /** Element type. */
  @Override
  Precision precision();

  /** Element {@code index}. Slow: not for hot paths. */
  @Override
  double get(long index);

  /** Sets element {@code index}. Slow: not for hot paths. */
  void set(long index, double value);

  /** this ← value. */
  void fill(double value);

  /** this ← source, converting the precision if it differs. */
  void copyFrom(FlatVector source);

  /** this ← a·this. */
  void scale(double a);

  /** this ← this + a·x. */
  void axpy(double a, FlatVector x);

  /** this ← a − b. */
  void difference(FlatVector a, FlatVector b);

  /**
   * this ← Σ_j weights[j]·xs[j], summed in the order of j, so that every replica gets the same
   * bits. If {@code count} is 0, the result is 0.
   */
  void weightedSum(FlatVector[] xs, double[] weights, int count);

  /**
   * this ← per coordinate, the mean of the xs without the {@code trim} smallest and the {@code
   * trim} largest values. With {@code trim = (count − 1) / 2} this is the median. All values must
   * be finite.
   *
   * @throws IllegalArgumentException if {@code 2·trim >= count}
   */
  void trimmedMean(FlatVector[] xs, int count, int trim);

  /**
   * All inner products: {@code into[i·count + j] = xs[i]·xs[j]}, accumulated in float64, reading
   * each vector from memory once. The xs must have this vector's length and precision; its values
   * are not used.
   */
  void gram(FlatVector[] xs, int count, double[] into);

  /** Σ this·other, accumulated in float64. */
  double dot(FlatVector other);

  /**
   * Σ this², accumulated in float64. For float32 it is finite if and only if all elements are, so
   * that one pass gives both the norm and {@link #isFinite}.
   */
  @Override
  default double squaredNorm() {
    return dot(this);
  }

  /** Whether no element is NaN or infinite. */
  @Override
  boolean isFinite();

  /**
   * Delay compensation: this ← this + λ·this⊙this⊙(now − atPull), where this is a pseudo-gradient,
   * {@code now} the server's parameters and {@code atPull} those that the worker started from.
   */
  void delayCompensate(double lambda, FlatVector now, FlatVector atPull);

  /**
   * Applies {@code count} outer steps to these parameters in one pass over memory. The result is
   * bit-identical to applying them one by one.
   *
   * @param momentum m, changed; null only if no step uses it
   * @param buffer b, changed; null only if no step uses it
   * @param pushes the pseudo-gradients g_1 … g_count
   * @param steps their coefficients
   */
  void linearSteps(
      @Nullable FlatVector momentum,
      @Nullable FlatVector buffer,
      FlatVector[] pushes,
      LinearStep[] steps,
      int count);

  /**
   * One AdamW step on these parameters.
   *
   * @param m first moment, changed
   * @param v second moment, changed
   * @param gradient the gradient
   */
  void adamStep(FlatVector m, FlatVector v, FlatVector gradient, AdamStep step);
}
