package org.estafette.algorithm.peer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.Agreement;
import org.estafette.algorithm.pace.CommonRounds;
import org.estafette.algorithm.pace.LocalSteps;
import org.jspecify.annotations.Nullable;

/**
 * Chooses how many local steps each worker without a server takes in a round, from the speeds that
 * all of them report.
 *
 * <p>Averages weight all workers equally. If some take fewer steps, the mean model would move less
 * than the fastest worker's; so every worker scales its pseudo-gradient by n·max(H)/ΣH. Then each
 * local step counts equally, and a round moves the model as far as the fastest worker alone would.
 * With {@link ByAgreement}, the factor is n times the weight that a server would give the update.
 */
public final class PeerPaces {
  /** Factors are rounded down to powers of this, so that they seldom change. */
  private static final double GRID = 1.05;

  /**
   * The settings of weights by {@link Agreement}.
   *
   * @param longest the largest factor, beyond which a worker would overshoot before its update
   *     spreads
   * @param budget the local steps of the run
   * @param peakRate see {@link Agreement#reach}
   * @param ownShards whether each worker has other data, so that all steps count alike
   */
  public record ByAgreement(double longest, long budget, double peakRate, boolean ownShards) {}

  private final LocalSteps schedule;
  private final boolean runWideSchedule;
  private final @Nullable ByAgreement weights;
  private final Agreement agreement = new Agreement();
  private int untilChange;
  private final Map<PeerId, Reported> workers = new TreeMap<>();
  private final Map<PeerId, RoundPace> assigned = new HashMap<>();
  private final Set<PeerId> withOwnData = new HashSet<>();

  /** A worker's latest round: seconds per step, end time, and seconds spent outside steps. */
  private record Reported(double secondsPerStep, double at, double overhead) {}

  /**
   * @param schedule chooses the steps; the others wait for the slowest worker
   * @param runWideSchedule whether the learning-rate schedule counts the steps of all workers, not
   *     of each
   */
  public PeerPaces(LocalSteps schedule, boolean runWideSchedule) {
    this(schedule, runWideSchedule, null);
  }

  /** The same with weights by agreement, unless they are null. */
  public PeerPaces(LocalSteps schedule, boolean runWideSchedule, @Nullable ByAgreement weights) {
    this.weights = weights;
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
    withOwnData.remove(worker);
    untilChange = 0;
  }

  /** The worker has data that nobody else has. */
  public void ownData(PeerId worker) {
    withOwnData.add(worker);
  }

  /** Takes in the direction of a worker's update. */
  public void sketched(PeerId worker, byte[] sketch) {
    RoundPace pace = assigned.get(worker);
    agreement.add(worker.slot(), sketch, pace == null ? 1 : pace.length(), workers.size());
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
    if (workers.size() < live || --untilChange > 0) {
      return Map.of();
    }
    // Once a round is enough, and all workers then change in the same one.
    untilChange = weights == null ? 0 : live;
    return changes((double) report.tokens() / report.steps());
  }

  private Map<PeerId, RoundPace> changes(double tokensOfStep) {
    double fastest = 0;
    double slowest = Double.POSITIVE_INFINITY;
    double exchange = Double.POSITIVE_INFINITY;
    for (Reported r : workers.values()) {
      fastest = Math.max(fastest, 1 / r.secondsPerStep);
      slowest = Math.min(slowest, 1 / r.secondsPerStep);
      // The shortest wait is pure communication time.
      exchange = Math.min(exchange, r.overhead);
    }
    if (weights != null) {
      slowest = fastest / CommonRounds.steps(fastest, slowest);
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
    double equal = (double) steps.size() * max / sum;
    Map<PeerId, Double> lengths =
        weights == null ? Map.of() : lengths(weights, steps, max, sum, tokensOfStep);
    Map<PeerId, RoundPace> changed = new TreeMap<>();
    for (Map.Entry<PeerId, Integer> e : steps.entrySet()) {
      RoundPace pace =
          new RoundPace(
              e.getValue(),
              lengths.getOrDefault(e.getKey(), equal),
              runWideSchedule ? (double) sum / e.getValue() : 1);
      if (!pace.equals(assigned.put(e.getKey(), pace))) {
        changed.put(e.getKey(), pace);
      }
    }
    return changed;
  }

  private Map<PeerId, Double> lengths(
      ByAgreement settings, Map<PeerId, Integer> steps, int most, int all, double tokensOfStep) {
    Map<PeerId, Double> lengths = new TreeMap<>();
    double sum = 0;
    double squares = 0;
    for (Map.Entry<PeerId, Integer> e : steps.entrySet()) {
      boolean own = settings.ownShards() || withOwnData.contains(e.getKey());
      double claim = Agreement.claim(own ? 1 : (double) e.getValue() / most, 1);
      lengths.put(e.getKey(), claim);
      sum += claim;
      squares += claim * claim;
    }
    double reach =
        Agreement.reach(
            squares * tokensOfStep,
            most,
            (double) settings.budget() * most / all,
            settings.peakRate());
    double factor =
        Math.min(settings.longest(), steps.size() * reach * agreement.weight(1, sum, squares));
    double rounded = Math.pow(GRID, Math.floor(Math.log(factor) / Math.log(GRID)));
    lengths.replaceAll((_, claim) -> rounded * claim);
    return lengths;
  }
}
