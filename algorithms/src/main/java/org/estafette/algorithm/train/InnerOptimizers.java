package org.estafette.algorithm.train;

import org.estafette.algorithm.method.Option;
import org.estafette.memory.FlatVector;

/** Code shared by the inner optimizers. */
public final class InnerOptimizers {
  public static final Option<Boolean> GLOBAL =
      Option.flag(
          "global",
          false,
          "Whether all workers act alike, for one more exchange per round; only \"sync\". savic:"
              + " the same scaling; newton: steps for the mean gradient, as in GIANT.");

  /**
   * Root mean square of the perturbation in finite differences of gradients: small enough for the
   * curvature, large enough for float32.
   */
  public static final double DIFFERENCE = 1e-3;

  private InnerOptimizers() {}

  public static void atLeastZero(String name, double value) {
    if (!(value >= 0)) {
      throw new IllegalArgumentException(name + "=" + value + " (expected >= 0)");
    }
  }

  public static void aboveZero(String name, double value) {
    if (!(value > 0 && value < Double.POSITIVE_INFINITY)) {
      throw new IllegalArgumentException(name + "=" + value + " (expected > 0 and finite)");
    }
  }

  public static void belowOne(String name, double value) {
    if (!(value >= 0 && value < 1)) {
      throw new IllegalArgumentException(name + "=" + value + " (expected in [0, 1))");
    }
  }

  /** g ← scale·g + weightDecay·x. */
  public static void scaleAndDecay(FlatVector x, FlatVector g, double weightDecay, double scale) {
    if (scale != 1) {
      g.scale(scale);
    }
    if (weightDecay != 0) {
      g.axpy(weightDecay, x);
    }
  }
}
