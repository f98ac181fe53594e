package org.estafette.algorithm.legacy;

import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.scheduler.PaceRules;
import org.estafette.algorithm.scheduler.StepTimes;

/** Has the paces follow each report exactly, once every worker has been heard. */
final class PromptPaces implements PaceRules {
  @Override
  public void stepped(StepTimes times, RoundReport report, double share) {
    times.set(report.secondsPerStep());
  }

  @Override
  public boolean isDue(int heard, int live, boolean cutOff) {
    return heard >= live;
  }

  @Override
  public void changeSoon() {}

  @Override
  public double exchange(double latest) {
    return latest;
  }

  @Override
  public double rounded(double factor) {
    return factor;
  }

  @Override
  public boolean trustsAnnouncedSpeeds() {
    return false;
  }
}
