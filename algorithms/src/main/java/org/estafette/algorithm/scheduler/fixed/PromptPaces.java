package org.estafette.algorithm.scheduler.fixed;

import org.estafette.algorithm.scheduler.PaceRules;

/** Has the paces follow each report exactly, once every worker has been heard. */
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
