package org.estafette.algorithm.peer;

import java.util.Arrays;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.PaceRules;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.Wait;
import org.estafette.algorithm.scheduler.Weighting;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * Reports the rounds of peers to the {@link Scheduler}, and turns the work and the weights that it
 * chooses into a {@link RoundPace} for each peer.
 *
 * <p>An average over n workers weighs them equally. So each worker multiplies its update by n times
 * the weight that a server would give it.
 */
public final class PeerPaces {
  /** Peers begin their rounds themselves, so the roster cannot time an unfinished round. */
  private static final double NO_CLOCK = Double.NaN;

  /**
   * What the graph and the run allow.
   *
   * @param longest by the number of workers, the largest factor on an update, beyond which a worker
   *     would overshoot before the update spreads
   * @param together the cap on the sum of all weights of a round
   * @param batches of the whole run; with a script, they are known only after its first steps
   * @param ownShards whether each worker has other data, so that all steps count alike
   */
  public record Limits(
      IntToDoubleFunction longest, double together, LongSupplier batches, boolean ownShards) {
    /** For weights that add up to 1. */
    public static final Limits NONE =
        new Limits(
            _ -> Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY, () -> Long.MAX_VALUE, false);
  }

  final Roster roster;
  private final Weighting weighting;
  private final boolean runWideSchedule;
  private final Limits limits;
  private final PaceRules rules;
  private double tokensOfStep = Double.NaN;

  /**
   * @param runWideSchedule whether the learning-rate schedule counts the steps of all workers, not
   *     of each
   */
  public PeerPaces(Scheduler scheduler, boolean runWideSchedule, Limits limits) {
    this.roster = scheduler.roster();
    this.weighting = scheduler.weighting();
    this.runWideSchedule = runWideSchedule;
    this.limits = limits;
    this.rules = roster.paceRules();
  }

  /** Local steps of a round as long as no speed is known. */
  public static int first(LocalSteps schedule) {
    return schedule.steps(
        new LocalSteps.Situation(
            Double.NaN, Double.NaN, Double.NaN, 0, 0, () -> LocalSteps.Share.WHOLE));
  }

  void changeSoon() {
    rules.changeSoon();
  }

  /** Records the direction of a worker's update, for the agreement. */
  void sketched(KnownPeer worker, byte[] sketch) {
    weighting.sketched(worker.id, sketch, worker.pace == null ? 1 : worker.pace.length());
  }

  /**
   * Records a worker's finished round.
   *
   * @param share of a batch that each of its steps had
   * @param at seconds since the run began
   */
  void finished(KnownPeer worker, RoundReport report, double share, double at) {
    // The start time of a first round is unknown.
    worker.overhead =
        worker.rounds == 0 ? 0 : Math.max(0, at - worker.reportedAt - report.seconds());
    worker.reportedAt = at;
    worker.rounds++;
    roster.stepped(worker, report, share, 0);
    if (share == 1 || report.tokens() > 0) { // The last part of an epoch may be empty.
      tokensOfStep = report.tokens() / (share * report.steps());
    }
  }

  /** See {@link PaceRules#isDue}. If paces are due, the roster is told the time of the exchange. */
  boolean isDue(List<KnownPeer> heard, int live, boolean cutOff) {
    if (!rules.isDue(heard.size(), live, cutOff)) {
      return false;
    }
    roster.exchanged(exchangeSeconds(heard));
    return true;
  }

  /**
   * The time of the exchange. It is the least overhead of any worker, since that worker has waited
   * for nobody's steps.
   */
  static double exchangeSeconds(List<KnownPeer> workers) {
    return workers.stream().mapToDouble(worker -> worker.overhead).min().orElse(0);
  }

  /** Lets the roster plan for these workers, including those that are left out at present. */
  void replan(Collection<KnownPeer> workers) {
    roster.replan(workers, limits.batches().getAsLong(), NO_CLOCK);
  }

  /** Null if the worker should be in the graph. */
  @Nullable Wait review(KnownPeer worker) {
    return roster.review(worker, NO_CLOCK);
  }

  /** Whether the workers' first paces can be chosen before they have reported a round. */
  boolean knowsSpeeds(List<KnownPeer> workers) {
    return rules.trustsAnnouncedSpeeds()
        && workers.stream().allMatch(worker -> roster.pace(worker).known());
  }

  /** Gives new paces to those whose speeds are known, and announces the ones that have changed. */
  void change(List<KnownPeer> workers, BiConsumer<PeerId, RoundPace> announce) {
    List<KnownPeer> known = workers.stream().filter(worker -> roster.pace(worker).known()).toList();
    if (known.isEmpty()) {
      return;
    }
    DoubleSummaryStatistics speeds =
        known.stream().mapToDouble(KnownPeer::speed).summaryStatistics();
    List<Contribution> round = known.stream().map(worker -> contribution(worker, speeds)).toList();
    double batches = round.stream().mapToDouble(part -> part.work().batches()).sum();
    double[] weights = weighting.weigh(round);
    double factor = factor(weights);
    for (int i = 0; i < weights.length; i++) {
      Work work = round.get(i).work();
      KnownPeer worker = known.get(i);
      double stride = runWideSchedule ? batches / work.steps() : 1;
      RoundPace pace = new RoundPace(work.steps(), factor * weights[i], stride, work.share());
      if (!pace.equals(worker.pace)) {
        worker.pace = pace;
        announce.accept(worker.id, pace);
      }
    }
  }

  private Contribution contribution(KnownPeer worker, DoubleSummaryStatistics speeds) {
    Supplier<LocalSteps.Situation> situation =
        () ->
            new LocalSteps.Situation(
                worker.speed(),
                speeds.getMax(),
                speeds.getMin(),
                0,
                roster.pace(worker).exchange(),
                () -> LocalSteps.Share.WHOLE);
    Work work = roster.next(worker, roster.plan().seconds(), situation).work();
    boolean ownData = worker.hasOwnData() || limits.ownShards();
    return new Contribution(work, work.batches() * tokensOfStep, 1, ownData);
  }

  /** The factor on all weights, which is the number of workers unless the graph forbids that. */
  private double factor(double[] weights) {
    DoubleSummaryStatistics all = Arrays.stream(weights).summaryStatistics();
    return Math.min(
        weights.length * Math.min(1, limits.together() / all.getSum()),
        limits.longest().applyAsDouble(weights.length) / all.getMax());
  }
}
