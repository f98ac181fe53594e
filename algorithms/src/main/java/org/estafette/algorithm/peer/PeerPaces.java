package org.estafette.algorithm.peer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.Agreement;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.CommonRounds;
import org.estafette.algorithm.pace.CrowdLimit;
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

  /** A pace takes a round or two to arrive. A worker that ignores it for longer cannot cut. */
  private static final int MOST_UNCUT = 3;

  private static final int REMEMBERED_EXCHANGES = 5;

  /**
   * The settings of weights by {@link Agreement}.
   *
   * @param longest by the number of workers, the largest factor, beyond which a worker would
   *     overshoot before its update spreads
   * @param together the most that all updates of a round weigh
   * @param smallGraph whether the graph was chosen for a few workers, and would mix more of them
   *     too slowly
   * @param budget the local steps of the run
   * @param peakRate see {@link Agreement#reach}
   * @param ownShards whether each worker has other data, so that all steps count alike
   */
  public record ByAgreement(
      IntToDoubleFunction longest,
      double together,
      boolean smallGraph,
      long budget,
      double peakRate,
      boolean ownShards,
      BatchSize batch) {}

  private final LocalSteps schedule;
  private final boolean runWideSchedule;
  private final BatchSize batch;
  private final @Nullable ByAgreement weights;
  private final Agreement agreement = new Agreement();
  private int untilChange;
  private long turns;
  private boolean company;

  /** The seconds of an exchange in the latest rounds. */
  private final Deque<Double> exchanges = new ArrayDeque<>();

  private final Map<PeerId, Reported> workers = new TreeMap<>();
  private final Map<PeerId, RoundPace> assigned = new HashMap<>();
  private final Set<PeerId> withOwnData = new HashSet<>();

  /**
   * A worker's latest round: seconds per whole step, end time, seconds spent outside steps, and the
   * rounds in a row that took a whole batch in place of a part.
   */
  private record Reported(
      double secondsPerStep, double at, double overhead, int uncut, long number) {}

  private record Work(int steps, double share) {}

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
    this.batch = weights == null ? BatchSize.INDIVISIBLE : weights.batch();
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

  /** The run has had more than one worker. Until then it is plain training at the given rate. */
  void hasCompany() {
    company = true;
  }

  /** The worker has data that nobody else has. */
  void ownData(PeerId worker) {
    withOwnData.add(worker);
  }

  /** The whole batches per second of a worker that has finished a round. */
  double speed(PeerId worker) {
    return 1 / Objects.requireNonNull(workers.get(worker)).secondsPerStep;
  }

  /** See {@link CrowdLimit#leastSpeed}. */
  double leastSpeed(double[] speeds) {
    if (weights == null) {
      return 0;
    }
    return weights.smallGraph()
        ? CrowdLimit.ofFew(speeds)
        : CrowdLimit.leastSpeed(speeds, parts(), weights.budget());
  }

  /** Why a worker below that speed waits. */
  String whySurplus() {
    return weights != null && weights.smallGraph()
        ? "the run's graph was chosen for a few workers, and takes only the "
            + CrowdLimit.FEW
            + " fastest; start it with --job, or with --nodes-only and the number of --workers"
        : CrowdLimit.REASON;
  }

  /** Into how many parts a batch can be cut. */
  int parts() {
    return batch.samples();
  }

  /** The same by that worker. */
  int parts(PeerId worker) {
    Reported last = workers.get(worker);
    return last != null
            && (last.uncut > MOST_UNCUT
                || !CommonRounds.isTelling(last.secondsPerStep, last.number))
        ? 1
        : parts();
  }

  /** Takes in the direction of a worker's update. */
  void sketched(PeerId worker, byte[] sketch) {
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
    double share = batch.shareOf(report);
    double step = report.secondsPerStep();
    int uncut = 0;
    if (before != null && share < 1) {
      step = BatchSize.secondsOfWhole(before.secondsPerStep, step, share);
    } else if (before != null) {
      RoundPace pace = assigned.get(worker);
      uncut =
          before.uncut > MOST_UNCUT || (pace != null && pace.share() < 1) ? before.uncut + 1 : 0;
    }
    workers.put(
        worker, new Reported(step, at, overhead, uncut, before == null ? 1 : before.number + 1));
    if (workers.size() < live || --untilChange > 0) {
      return Map.of();
    }
    // Once a round is enough, and all workers then change in the same one.
    untilChange = weights == null ? 0 : live;
    turns++;
    return changes(report.tokens() / (share * report.steps()));
  }

  private Map<PeerId, RoundPace> changes(double tokensOfStep) {
    double fastest = 0;
    double slowest = Double.POSITIVE_INFINITY;
    double exchange = Double.POSITIVE_INFINITY;
    for (Map.Entry<PeerId, Reported> e : workers.entrySet()) {
      Reported r = e.getValue();
      fastest = Math.max(fastest, 1 / r.secondsPerStep);
      slowest = Math.min(slowest, parts(e.getKey()) / r.secondsPerStep);
      // The shortest wait is pure communication time.
      exchange = Math.min(exchange, r.overhead);
    }
    if (weights != null) {
      slowest = fastest / CommonRounds.steps(fastest, slowest);
      exchange = usualExchange(exchange);
    }
    Map<PeerId, Integer> steps = new TreeMap<>();
    int max = 0;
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
    }
    Map<PeerId, Work> work = new TreeMap<>();
    for (Map.Entry<PeerId, Integer> e : steps.entrySet()) {
      boolean cuts = e.getValue() == 1 && parts(e.getKey()) > 1;
      work.put(
          e.getKey(),
          new Work(
              e.getValue(), cuts ? batch.shareFor(max * speed(e.getKey()) / fastest, turns) : 1));
    }
    return assign(work, max, tokensOfStep);
  }

  /** The median. When paces change, one worker arrives late and measures no exchange at all. */
  private double usualExchange(double latest) {
    exchanges.add(latest);
    if (exchanges.size() > REMEMBERED_EXCHANGES) {
      exchanges.remove();
    }
    return exchanges.stream().sorted().toList().get(exchanges.size() / 2);
  }

  /** Returns the paces that have changed, where the fastest worker takes {@code most} steps. */
  private Map<PeerId, RoundPace> assign(Map<PeerId, Work> work, int most, double tokensOfStep) {
    double batches = 0;
    double claims = 0;
    double squares = 0;
    for (Map.Entry<PeerId, Work> e : work.entrySet()) {
      double claim = claim(e.getKey(), e.getValue(), most);
      batches += e.getValue().steps * e.getValue().share;
      claims += claim;
      squares += claim * claim;
    }
    double factor = (double) work.size() * most / batches;
    if (weights != null && company) {
      double reach =
          Agreement.reach(
              squares * tokensOfStep, most, weights.budget() / batches * most, weights.peakRate());
      double weight =
          Math.min(weights.together() / claims, reach * agreement.weight(1, claims, squares));
      double exact = Math.min(weights.longest().applyAsDouble(work.size()), work.size() * weight);
      factor = Math.pow(GRID, Math.floor(Math.log(exact) / Math.log(GRID)));
    }
    Map<PeerId, RoundPace> changed = new TreeMap<>();
    for (Map.Entry<PeerId, Work> e : work.entrySet()) {
      Work own = e.getValue();
      RoundPace pace =
          new RoundPace(
              own.steps,
              factor * claim(e.getKey(), own, most),
              runWideSchedule ? batches / own.steps : 1,
              own.share);
      if (!pace.equals(assigned.put(e.getKey(), pace))) {
        changed.put(e.getKey(), pace);
      }
    }
    return changed;
  }

  private double claim(PeerId worker, Work work, int most) {
    boolean alike = weights == null || weights.ownShards() || withOwnData.contains(worker);
    return Agreement.claim(alike ? 1 : (double) work.steps / most, work.share);
  }
}
