package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.COLD_ROUNDS;

/**
 * Changes all paces together, once a round. It waits only a few rounds for a worker's first report,
 * because that worker may be very slow or dead.
 */
final class SteadyPaces implements PaceRules {
  private int untilChange;

  /** The reports since the last change during which a worker had not been heard yet. */
  private int waited;

  /**
   * A worker that is cut off triggers no change while others are silent. Silent workers can split a
   * tree, and weights for an average over all would only slow such a worker down.
   */
  @Override
  public boolean isDue(int heard, int live, boolean cutOff) {
    if (heard < live ? cutOff || ++waited < COLD_ROUNDS * heard : --untilChange > 0) {
      return false;
    }
    waited = 0;
    untilChange = live;
    return true;
  }

  @Override
  public void changeSoon() {
    untilChange = 0;
  }

  @Override
  public boolean trustsAnnouncedSpeeds() {
    return true;
  }
}
