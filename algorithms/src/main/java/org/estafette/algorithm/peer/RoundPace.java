package org.estafette.algorithm.peer;

import org.estafette.notice.Require;

/**
 * What a worker without a server does in a round, so that workers of unequal speed finish together.
 *
 * @param steps local steps
 * @param length factor on the round's pseudo-gradient
 * @param stride how far one of its steps advances the learning-rate schedule
 * @param share see {@link org.estafette.algorithm.train.TrainOrder#share}
 */
public record RoundPace(int steps, double length, double stride, double share) {

  public RoundPace(int steps, double length, double stride) {
    this(steps, length, stride, 1);
  }

  public RoundPace {
    Require.argument(
        steps >= 1 && length > 0 && stride > 0,
        "steps=%d, length=%s, stride=%s (expected steps >= 1, the others > 0)",
        steps,
        length,
        stride);
  }
}
