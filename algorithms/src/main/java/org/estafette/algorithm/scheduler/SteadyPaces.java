package org.estafette.algorithm.scheduler;

import java.util.ArrayDeque;
import java.util.Deque;
import org.estafette.algorithm.RoundReport;

/** Changes all paces together, once a round, and does not follow chance. */
final class SteadyPaces implements PaceRules {
  /**
   * When paces change, one worker arrives late and measures no exchange at all, so the median of so
   * many rounds counts.
   */
  private static final int REMEMBERED_EXCHANGES = 3;

  /**
   * New paces wait for a worker's first report only for so many rounds of the others, because it
   * may be very slow or dead.
   */
  private static final int PATIENCE = 3;

  private final Deque<Double> exchanges = new ArrayDeque<>();
  private int untilChange;

  /** The reports since the last change during which a worker had not been heard yet. */
  private int waited;

  @Override
  public void stepped(StepTimes times, RoundReport report, double share) {
    if (share == 1 || report.tokens() > 0) { // The last part of an epoch may be empty.
      times.record(new Work(report.steps(), share), report.seconds());
    }
  }

  /**
   * Silent workers can split a tree, and weights for a common average would only slow down a worker
   * that is cut off.
   */
  @Override
  public boolean isDue(int heard, int live, boolean cutOff) {
    if (heard < live ? cutOff || ++waited < PATIENCE * heard : --untilChange > 0) {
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
  public double exchange(double latest) {
    exchanges.add(latest);
    if (exchanges.size() > REMEMBERED_EXCHANGES) {
      exchanges.remove();
    }
    return exchanges.stream().sorted().toList().get((exchanges.size() - 1) / 2);
  }

  @Override
  public double rounded(double factor) {
    return factor;
  }

  @Override
  public boolean trustsAnnouncedSpeeds() {
    return true;
  }
}
