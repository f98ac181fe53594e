package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.MARGIN;
import static org.estafette.algorithm.scheduler.Constants.MOST_FIXED_SHARE;
import static org.estafette.algorithm.scheduler.Constants.SLACK;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.jspecify.annotations.Nullable;

/**
 * The roster of runs with weights by agreement. It gives each worker the samples that fit into a
 * round of the {@link RoundLength}, and lets those workers wait that would do more harm than good.
 */
final class PlannedRoster extends Roster {
  /**
   * Orders workers by speed. An active worker beats an equally fast waiting one, since it has the
   * model.
   */
  static final Comparator<TimedWorker> BY_MERIT =
      Comparator.comparingDouble(worker -> worker.speed() / marginOf(worker));

  /** False if the user has chosen the steps of a round. */
  private final boolean choosesWork;

  private final int parts;

  /** The fastest worker's least share of a batch; below 1 only if the workers split one batch. */
  private final double leastShare;

  private final RoundLength length;
  private final Links links;
  private final int places;

  /** The workers that wait because their link is too slow or the graph is full. */
  private final Map<TimedWorker, Wait> excluded = new HashMap<>();

  /**
   * @param schedule gives the fewest steps for a link, or all steps unless it is by cost
   * @param places the most workers that take part
   */
  PlannedRoster(Timing timing, LocalSteps schedule, BatchSize batch, Links links, int places) {
    super(schedule);
    this.choosesWork = schedule instanceof LocalSteps.ByCost;
    this.parts = batch.samples();
    this.leastShare = batch.leastShare();
    this.length = new RoundLength(choosesWork ? timing : Timing.FREE, schedule);
    this.links = links;
    this.places = places;
  }

  @Override
  public Link newLink() {
    return new Link(new LinkTimes());
  }

  @Override
  public void stepped(TimedWorker worker, RoundReport report, double share, double overhead) {
    LinkPlan link = link(worker);
    worker.steps().record(report, share, overhead - (link == null ? 0 : link.seconds()));
  }

  @Override
  public void exchanged(double seconds) {
    links.exchanged(seconds);
  }

  @Override
  protected Pace pace(TimedWorker worker, double leastStep) {
    int most = Math.min(parts, worker.parts());
    return links.over(
        worker, worker.steps().pace(most, worker.mayWait(), worker.rounds(), leastStep));
  }

  @Override
  protected double margin(TimedWorker worker) {
    return marginOf(worker);
  }

  /** A worker that is barely fast enough would come and go, so it must be faster to return. */
  static double marginOf(TimedWorker worker) {
    return worker.setAside() != null ? MARGIN : 1;
  }

  @Override
  public void replan(Collection<? extends TimedWorker> workers, long batches, double now) {
    excluded.clear();
    List<? extends TimedWorker> placed = place(workers, now);
    double share =
        choosesWork && leastShare < 1 ? shareOfFastest(paces(placed, 1, now), batches) : 1;
    long smaller = (long) (batches / share);
    int fragments = links.replan(workers, RoundPlan.free(paces(placed, share, now), smaller));
    excludeSlowLines(placed, share, smaller, now);
    plan = length.plan(paces(placed, share, now), smaller, plan).with(share, fragments);
  }

  private void excludeSlowLines(
      List<? extends TimedWorker> workers, double share, long batches, double now) {
    // The run's length counts waiting workers too. Otherwise it would grow when one waits, which
    // would raise the limit and call that worker back.
    RoundPlan ofAll =
        RoundPlan.free(workers.stream().map(w -> pace(w).withBatch(share)).toList(), batches);
    workers.stream()
        .filter(worker -> paceToPlan(worker, now).known())
        .min(Comparator.comparingDouble(worker -> paceToPlan(worker, now).step()))
        .map(fastest -> links.tooSlow(workers, fastest, ofAll, now))
        .orElse(Map.of())
        .forEach((worker, wait) -> {
          if (pace(worker).mayWait()) {
            excluded.put(worker, wait);
          }
        });
  }

  /** The usable workers for which the run has a place. The others are excluded. */
  private List<? extends TimedWorker> place(Collection<? extends TimedWorker> workers, double now) {
    List<? extends TimedWorker> usable = workers.stream().filter(TimedWorker::usable).toList();
    if (usable.size() <= places) {
      return usable;
    }
    usable.stream()
        .filter(worker -> worker.speed() > 0)
        .sorted(BY_MERIT.reversed())
        .skip(places)
        .forEach(worker -> excluded.put(worker, Wait.noPlace(now, places)));
    return usable.stream().filter(worker -> !excluded.containsKey(worker)).toList();
  }

  /**
   * The workers' paces on that share of a batch. Excluded workers count as unmeasured, so that the
   * plan does not rely on them.
   */
  private List<Pace> paces(List<? extends TimedWorker> workers, double share, double now) {
    return workers.stream()
        .map(w -> excluded.containsKey(w) ? pace(w).withStep(Double.NaN) : paceToPlan(w, now))
        .map(pace -> pace.withBatch(share))
        .toList();
  }

  @Override
  public @Nullable Wait review(TimedWorker worker, double now) {
    Wait known = excluded.get(worker);
    return known != null ? known : super.review(worker, now);
  }

  /**
   * The share of the split batch that the fastest worker takes, in whole samples. The total batch
   * shrinks as workers are added, because early updates agree so much that only shorter steps gain
   * time.
   */
  private double shareOfFastest(List<Pace> paces, long batches) {
    RoundPlan free = RoundPlan.free(paces, batches);
    List<Pace> useful = paces.stream().filter(pace -> pace.known() && !free.waits(pace)).toList();
    Pace fastest = useful.stream().min(Comparator.comparingDouble(Pace::step)).orElse(null);
    if (fastest == null || fastest.fixedShare() > MOST_FIXED_SHARE) {
      return 1;
    }
    double together =
        paces.stream()
            .filter(pace -> !pace.known() || !free.waits(pace))
            .mapToDouble(pace -> help(pace, fastest))
            .sum();
    double parts = fastest.parts();
    return Math.max(1, Math.round(Math.max(leastShare, 1 / (together * together)) * parts)) / parts;
  }

  /**
   * What a worker adds to the split batch, where the fastest adds 1. The ratio of speeds is
   * squared, because a slower worker brings fewer samples, and each of them counts less. A worker
   * in its first round counts as fast for as long as it may still turn out to be.
   */
  private static double help(Pace pace, Pace fastest) {
    double step = pace.known() ? pace.step() : Math.max(pace.leastStep(), fastest.step());
    return Math.pow(fastest.step() / step, 2);
  }

  @Override
  public @Nullable Work sharedWork(Pace worker, double seconds) {
    if (!plan.includes(worker)) {
      return null;
    }
    Pace pace = worker.withBatch(plan.share());
    double training = seconds - pace.exchange();
    if (plan.timing() != Timing.SYNCHRONOUS) {
      Work work = pace.fit(training);
      return work == null ? null : inWholeBatches(work, pace, worker);
    }
    // A worker that holds up the round must not make the others' work longer than planned.
    boolean heldUp = training > (plan.steps() + 1) * plan.fastestStep();
    Work work = pace.fit(heldUp ? plan.steps() * plan.fastestStep() : training);
    return inWholeBatches(work == null ? pace.smallest() : work, pace, worker);
  }

  @Override
  protected Work ownWork(Pace worker, LocalSteps.Situation situation) {
    double least = choosesWork && leastShare < 1 ? worker.roundUp(leastShare) : 0;
    if (least > 0 && !worker.known() && plan.workers() > 1) {
      // A whole batch would keep a slow newcomer busy for a good part of a short run.
      return new Work(1, least);
    }
    Pace pace = worker.withBatch(plan.share());
    double fastest = situation.fastestSpeed() / plan.share();
    double speed = situation.speed() * worker.parts() / pace.parts();
    Work work = Work.whole(schedule.steps(withSpeeds(situation, speed, fastest)));
    if (choosesWork && work.steps() == 1 && pace.parts() > 1 && pace.known() && fastest > 0) {
      // The batch is cut if one step would outlast the fastest worker's round over the same link.
      int ofFastest = schedule.steps(withSpeeds(situation, fastest, fastest));
      Work cut = pace.fit(Math.min(pace.step(), (ofFastest + SLACK) / fastest));
      work = cut == null ? pace.smallest() : cut;
    }
    work = inWholeBatches(work, pace, worker);
    return new Work(work.steps(), Math.max(least, work.share()));
  }

  /**
   * Converts work on the smaller batches of {@code usual} to shares of the worker's whole batch.
   */
  private static Work inWholeBatches(Work work, Pace usual, Pace worker) {
    return new Work(work.steps(), work.share() * usual.parts() / worker.parts());
  }

  private static LocalSteps.Situation withSpeeds(
      LocalSteps.Situation now, double speed, double fastest) {
    return new LocalSteps.Situation(
        speed,
        fastest,
        now.slowestAwaited(),
        now.done(),
        now.exchange(),
        now.share(),
        now.rate(),
        now.left());
  }

  @Override
  public PaceRules paceRules() {
    return new SteadyPaces();
  }

  @Override
  public @Nullable LinkPlan link(TimedWorker worker) {
    return links.plan(worker);
  }

  @Override
  public double cost(ScheduledWorker worker, LinkTerms terms) {
    LinkPlan link = link(worker);
    if (link == null) {
      return terms.overhead(worker, 0);
    }
    return link.overlaps() && terms.mayOverlap()
        ? terms.costOfHidden(link.seconds())
        : Math.max(link.seconds(), terms.costWhileOthersWait());
  }

  @Override
  public boolean overlaps(ScheduledWorker worker, int steps, LinkTerms terms) {
    LinkPlan link = link(worker);
    return terms.overlapAbove() == 0
        || (link == null ? worker.round().overlaps() : link.overlaps() && terms.mayOverlap());
  }

  @Override
  public PushFormat format(TimedWorker worker, long turn) {
    LinkPlan link = link(worker);
    boolean listens = worker.link().adapts() || worker.link().follows();
    return new PushFormat(listens && link != null ? link.level() : null, turn);
  }
}
