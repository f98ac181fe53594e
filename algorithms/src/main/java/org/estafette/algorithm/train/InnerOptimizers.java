package org.estafette.algorithm.train;

import org.estafette.algorithm.method.Option;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Require;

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
    Require.argument(value >= 0, "%s=%s (expected >= 0)", name, value);
  }

  public static void aboveZero(String name, double value) {
    Require.argument(
        value > 0 && Double.isFinite(value), "%s=%s (expected > 0 and finite)", name, value);
  }

  public static void belowOne(String name, double value) {
    Require.argument(value >= 0 && value < 1, "%s=%s (expected in [0, 1))", name, value);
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
