package org.estafette.algorithm.peer;

import java.util.Arrays;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntToDoubleFunction;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.Pace;
import org.estafette.algorithm.scheduler.PaceRules;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.algorithm.scheduler.Work;

/**
 * Shows the {@link Scheduler} how fast the workers without a server are, and turns its work and
 * weights into their paces.
 *
 * <p>An average over n workers weighs them equally. So each multiplies its update by n times the
 * weight that a server would give it.
 */
public final class PeerPaces {
  private static final double MARGIN = 1.2;

  /**
   * What the graph and the run allow.
   *
   * @param longest by the number of workers, the largest factor, beyond which a worker would
   *     overshoot before its update spreads
   * @param together the most that all updates of a round weigh
   * @param batches of the whole run
   * @param parts into which a batch can be divided
   * @param ownShards whether each worker has other data, so that all steps count alike
   */
  public record Limits(
      IntToDoubleFunction longest, double together, long batches, int parts, boolean ownShards) {
    /** For a scheduler whose weights add up to 1, and that takes whole batches. */
    public static final Limits NONE =
        new Limits(
            _ -> Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY, Long.MAX_VALUE, 1, false);
  }

  private final Scheduler scheduler;
  final PeerLines lines;
  private final boolean runWideSchedule;
  private final Limits limits;
  private final PaceRules rules;

  /** The seconds that an exchange is expected to take. */
  private double exchange;

  private double tokensOfStep = Double.NaN;

  /**
   * @param runWideSchedule whether the learning-rate schedule counts the steps of all workers, not
   *     of each
   */
  public PeerPaces(Scheduler scheduler, boolean runWideSchedule, Limits limits) {
    this(scheduler, runWideSchedule, limits, new PeerLines(0, Float.SIZE));
  }

  /** The same for workers whose lines are judged like this. */
  public PeerPaces(Scheduler scheduler, boolean runWideSchedule, Limits limits, PeerLines lines) {
    this.lines = lines;
    this.scheduler = scheduler;
    this.runWideSchedule = runWideSchedule;
    this.limits = limits;
    this.rules = scheduler.paceRules();
  }

  /** Local steps of a round as long as no speed is known. */
  public static int first(LocalSteps schedule) {
    return schedule.steps(
        new LocalSteps.Situation(
            Double.NaN, Double.NaN, Double.NaN, 0, 0, () -> LocalSteps.Share.WHOLE));
  }

  /** A worker has left the graph, so the others need new paces after the next report. */
  void changeSoon() {
    rules.changeSoon();
  }

  /** Takes in the direction of a worker's update. */
  void sketched(PeerMember worker, byte[] sketch) {
    scheduler.sketched(worker.id, sketch, worker.pace == null ? 1 : worker.pace.length());
  }

  /**
   * Records a worker's finished round.
   *
   * @param share of a batch that each of its steps had
   * @param at seconds since the run began
   */
  void finished(PeerMember worker, RoundReport report, double share, double at) {
    // The start time of a first round is unknown.
    worker.overhead =
        worker.rounds == 0 ? 0 : Math.max(0, at - worker.reportedAt - report.seconds());
    worker.reportedAt = at;
    worker.rounds++;
    rules.stepped(worker.times, report, share);
    if (share == 1 || report.tokens() > 0) { // The last part of an epoch may be empty.
      tokensOfStep = report.tokens() / (share * report.steps());
    }
  }

  /** See {@link PaceRules#isDue}. */
  boolean isDue(List<PeerMember> heard, int live, boolean cutOff) {
    boolean due = rules.isDue(heard.size(), live, cutOff);
    if (due) {
      measureExchange(heard);
    }
    return due;
  }

  /** The shortest wait is pure communication time. */
  private void measureExchange(List<PeerMember> heard) {
    if (heard.size() > 1) { // A worker that is alone says nothing about the links.
      heard.stream()
          .map(worker -> worker.transfer)
          .filter(Objects::nonNull)
          .min(Comparator.comparingDouble(Transfer::seconds))
          .ifPresent(quickest -> {
            scheduler.exchanged(quickest);
            lines.exchanged(quickest, heard);
          });
    }
    exchange = rules.exchange(heard.stream().mapToDouble(w -> w.overhead).min().orElse(0));
  }

  private Pace pace(PeerMember worker) {
    int parts = Math.min(limits.parts(), worker.parts);
    LinkPlan link = scheduler.link();
    return worker.times.pace(
        new StepTimes.Terms(parts, link == null ? exchange : link.stall(), false, worker.mayWait),
        worker.rounds,
        0);
  }

  private Pace paceToPlan(PeerMember worker) {
    Pace pace = pace(worker);
    return pace.withStep(margin(worker) * pace.step());
  }

  /** A worker that is only just fast enough would come and go, so it must be faster to return. */
  static double margin(PeerMember worker) {
    return worker.place == PeerMember.Place.SLOW ? MARGIN : 1;
  }

  /**
   * Has the scheduler plan for these workers, of whom some may be left out now.
   *
   * @param far those whose lines are too slow, so that the plan must not count on their speed
   */
  void replan(List<PeerMember> workers, Set<PeerMember> far) {
    scheduler.replan(
        () ->
            workers.stream()
                .map(w -> far.contains(w) ? pace(w).withStep(Double.NaN) : paceToPlan(w))
                .toList(),
        limits.batches());
  }

  /** Those of the workers whose lines are too slow for the run. */
  Set<PeerMember> tooFar(List<PeerMember> workers) {
    return lines.tooFar(
        workers, RoundPlan.free(workers.stream().map(this::pace).toList(), limits.batches()));
  }

  /** What exchanges take for those in the graph, and would take for the others. */
  ExchangeTimes exchangeTimes(List<PeerMember> inGraph, Set<PeerMember> tooFar) {
    Map<PeerId, Transfer> times = new TreeMap<>();
    LinkPlan link = scheduler.link();
    if (link != null && inGraph.size() > 1) {
      inGraph.forEach(worker -> times.put(worker.id, new Transfer(link.bits(), link.seconds())));
    }
    tooFar.forEach(worker -> times.put(worker.id, lines.exchange(worker)));
    return new ExchangeTimes(scheduler.plan().fastestStep(), times);
  }

  /** Whether a worker should leave the graph, or stay out of it. */
  boolean isTooSlow(PeerMember worker) {
    return scheduler.plan().waits(paceToPlan(worker));
  }

  /** Why a worker that is left out is too slow to return; empty if it is not. */
  String whyTooSlow(PeerMember worker) {
    RoundPlan plan = scheduler.plan();
    Pace pace = pace(worker);
    return isTooSlow(worker) ? plan.whyWaits(plan.waits(pace) ? pace : paceToPlan(worker)) : "";
  }

  /** Whether the workers' first paces can be chosen before they have reported a round. */
  boolean knowsSpeeds(List<PeerMember> workers) {
    return rules.trustsAnnouncedSpeeds()
        && workers.stream().allMatch(worker -> pace(worker).known());
  }

  /** Gives new paces to those whose speeds are known, and announces the ones that have changed. */
  void change(List<PeerMember> workers, BiConsumer<PeerId, RoundPace> announce) {
    List<PeerMember> known = workers.stream().filter(worker -> pace(worker).known()).toList();
    if (known.isEmpty()) {
      return;
    }
    DoubleSummaryStatistics speeds =
        known.stream().mapToDouble(PeerMember::speed).summaryStatistics();
    List<Contribution> round = known.stream().map(worker -> contribution(worker, speeds)).toList();
    double batches = round.stream().mapToDouble(part -> part.work().batches()).sum();
    double[] weights = scheduler.weigh(round);
    double factor = factor(weights);
    LinkPlan link = scheduler.link();
    for (int i = 0; i < weights.length; i++) {
      Work work = round.get(i).work();
      double length = rules.rounded(factor * weights[i]);
      RoundPace pace =
          new RoundPace(
              work.steps(),
              length,
              runWideSchedule ? batches / work.steps() : 1,
              work.share(),
              link == null ? 0 : link.bits(),
              link != null && link.overlaps());
      PeerMember worker = known.get(i);
      if (!pace.equals(worker.pace)) {
        worker.pace = pace;
        announce.accept(worker.id, pace);
      }
    }
  }

  private Contribution contribution(PeerMember worker, DoubleSummaryStatistics speeds) {
    Pace pace = pace(worker);
    Work work = scheduler.sharedWork(pace, scheduler.plan().seconds());
    if (work == null) {
      work =
          scheduler.ownWork(
              pace,
              new LocalSteps.Situation(
                  worker.speed(),
                  speeds.getMax(),
                  speeds.getMin(),
                  0,
                  exchange,
                  () -> LocalSteps.Share.WHOLE));
    }
    boolean ownData = worker.abilities.ownData() || limits.ownShards();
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
