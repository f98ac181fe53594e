package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.PseudoGradient;

/** How the pushes of a synchronous round are weighted. */
public interface RoundWeights {
  /** The weights of pushes that are averaged together. */
  double[] of(List<PseudoGradient> pushes);

  /**
   * For each push of the round, the factor that clips it; 1 if it is neither too large nor suspect.
   */
  double[] clipping(List<PseudoGradient> pushes);
}
