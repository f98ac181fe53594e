package org.estafette.algorithm.scheduler.fixed;

import org.estafette.algorithm.scheduler.PaceRules;

/** Updates the paces after each report, once every worker has reported. */
final class PromptPaces implements PaceRules {
  @Override
  public boolean isDue(int heard, int live, boolean cutOff) {
    return heard >= live;
  }

  @Override
  public void changeSoon() {}

  @Override
  public boolean trustsAnnouncedSpeeds() {
    return false;
  }
}
