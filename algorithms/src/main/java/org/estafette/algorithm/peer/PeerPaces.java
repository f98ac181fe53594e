package org.estafette.algorithm.peer;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.LocalSteps;

/**
 * Chooses how many local steps each worker without a server takes in a round, from the speeds that
 * all of them report.
 *
 * <p>Averages weight all workers equally. If some take fewer steps, the mean model would move less
 * than the fastest worker's; so every worker scales its pseudo-gradient by n·max(H)/ΣH. Then each
 * local step counts equally, and a round moves the model as far as the fastest worker alone would.
 */
public final class PeerPaces {
  private final LocalSteps schedule;
  private final boolean runWideSchedule;
  private final Map<PeerId, Reported> workers = new TreeMap<>();
  private final Map<PeerId, RoundPace> assigned = new HashMap<>();

  /** A worker's latest round: seconds per step, end time, and seconds spent outside steps. */
  private record Reported(double secondsPerStep, double at, double overhead) {}

  /**
   * @param schedule chooses the steps; the others wait for the slowest worker
   * @param runWideSchedule whether the learning-rate schedule counts the steps of all workers, not
   *     of each
   */
  public PeerPaces(LocalSteps schedule, boolean runWideSchedule) {
    this.schedule = schedule;
    this.runWideSchedule = runWideSchedule;
  }

  /** Local steps of a round as long as no speed is known. */
  public static int first(LocalSteps schedule) {
    return schedule.steps(
        new LocalSteps.Situation(
            Double.NaN, Double.NaN, Double.NaN, 0, 0, () -> LocalSteps.Share.WHOLE));
  }

  /** Forgets a worker. */
  public void left(PeerId worker) {
    workers.remove(worker);
    assigned.remove(worker);
  }

  /**
   * Records a worker's finished round.
   *
   * @param live number of live workers
   * @param at seconds since the run began
   * @return the paces that changed; empty until every worker has finished a round
   */
  public Map<PeerId, RoundPace> finished(PeerId worker, RoundReport report, int live, double at) {
    Reported before = workers.get(worker);
    // The start time of a first round is unknown.
    double overhead = before == null ? 0 : Math.max(0, at - before.at - report.seconds());
    workers.put(worker, new Reported(report.secondsPerStep(), at, overhead));
    return workers.size() < live ? Map.of() : changes();
  }

  private Map<PeerId, RoundPace> changes() {
    double fastest = 0;
    double slowest = Double.POSITIVE_INFINITY;
    double exchange = Double.POSITIVE_INFINITY;
    for (Reported r : workers.values()) {
      fastest = Math.max(fastest, 1 / r.secondsPerStep);
      slowest = Math.min(slowest, 1 / r.secondsPerStep);
      // The shortest wait is pure communication time.
      exchange = Math.min(exchange, r.overhead);
    }
    Map<PeerId, Integer> steps = new TreeMap<>();
    int max = 0;
    int sum = 0;
    for (Map.Entry<PeerId, Reported> e : workers.entrySet()) {
      int own =
          schedule.steps(
              new LocalSteps.Situation(
                  1 / e.getValue().secondsPerStep,
                  fastest,
                  slowest,
                  0,
                  exchange,
                  () -> LocalSteps.Share.WHOLE));
      steps.put(e.getKey(), own);
      max = Math.max(max, own);
      sum += own;
    }
    double length = (double) steps.size() * max / sum;
    Map<PeerId, RoundPace> changed = new TreeMap<>();
    for (Map.Entry<PeerId, Integer> e : steps.entrySet()) {
      RoundPace pace =
          new RoundPace(e.getValue(), length, runWideSchedule ? (double) sum / e.getValue() : 1);
      if (!pace.equals(assigned.put(e.getKey(), pace))) {
        changed.put(e.getKey(), pace);
      }
    }
    return changed;
  }
}
