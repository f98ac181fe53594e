package org.estafette.algorithm.peer;

import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Refusal;

/** Keeps NaN or infinity from a worker's training out of its own and its neighbours' models. */
public final class DivergenceCheck {
  private DivergenceCheck() {}

  /**
   * Keeps the worker at the round's initial parameters by setting Δ to zero, and reports a refusal.
   * The exchange still takes place because neighbours wait for it.
   */
  public static void discardRound(Event.RoundTrained e, Header header, Effects effects) {
    e.delta().vector().fill(0);
    effects.decided(
        new Decision.Refused(
            header,
            Refusal.DIVERGED,
            "round " + e.round() + ": mean loss=" + e.result().meanLoss()));
  }
}
