package org.estafette.algorithm.outer;

import java.util.SequencedMap;
import org.apiguardian.api.API;
import org.estafette.memory.FlatVector;

/** An outer rule with its vectors. Applies pseudo-gradients in order of arrival. */
@API(status = API.Status.STABLE)
public interface OuterOptimizer {
  /**
   * Applies {@code count} pushes, one after another.
   *
   * @param parameters x, updated. Only for built-in rules may it be another vector in each call
   * @param pushes Δ_1 … Δ_count; not changed by AdamW and delay compensation
   * @param weights w_1 … w_count
   */
  void apply(FlatVector parameters, FlatVector[] pushes, double[] weights, int count);

  /** Number of pushes applied so far: t. */
  long counter();

  /** The vectors to save, by name; not copied, so copy them before saving. */
  SequencedMap<String, FlatVector> vectors();

  /** Restores a saved counter; vectors are restored through {@link #vectors()}. */
  void restoreCounter(long counter);

  /** Number of pushes between two refreshes of momentum or buffer. */
  int period();

  /** See {@link OuterRule#displacement}; NaN if the rule is not linear. */
  double displacement(double weight);
}
