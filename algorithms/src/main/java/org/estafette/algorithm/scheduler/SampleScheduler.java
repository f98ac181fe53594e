package org.estafette.algorithm.scheduler;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.pace.LocalSteps;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler of new runs. It gives each worker the samples that fit into a round of the {@link
 * RoundLength}, and its update the {@link Weights} that follow from them.
 */
public final class SampleScheduler implements Scheduler {
  /** A cut step may end so many of the fastest worker's steps late in a round of its own. */
  private static final double SLACK = 0.25;

  /** A worker whose time mostly does not depend on the batch gains nothing from a smaller one. */
  private static final double MOST_FIXED_SHARE = 0.5;

  /** Peers that wait for up to this part of a step lose less than by an update that is late. */
  private static final double LONGEST_STALL = 0.25;

  private final LocalSteps schedule;

  /** False if the user has chosen the steps of a round, so that only the weights are left. */
  private final boolean choosesWork;

  private final double leastShare;
  private final RoundLength length;
  private final Weights weights;
  private final LinkChoice links;
  private RoundPlan plan = RoundPlan.NONE;

  /**
   * @param schedule gives the fewest steps for a link, or all steps unless it is by cost
   * @param leastShare 1 if each worker has a batch of its own. Otherwise the crowd shares one
   *     batch, of which the fastest worker takes at least this much
   */
  public SampleScheduler(
      Timing timing, LocalSteps schedule, OptimizerLimits optimizer, double leastShare) {
    this(timing, schedule, optimizer, leastShare, LinkChoice.free());
  }

  /** The same with that choice for the exchanges that it is {@linkplain #exchanged told} of. */
  public SampleScheduler(
      Timing timing,
      LocalSteps schedule,
      OptimizerLimits optimizer,
      double leastShare,
      LinkChoice links) {
    this.links = links;
    this.leastShare = leastShare;
    this.schedule = schedule;
    this.choosesWork = schedule instanceof LocalSteps.ByCost;
    this.length = new RoundLength(choosesWork ? timing : Timing.FREE, schedule);
    this.weights = new Weights(optimizer);
  }

  @Override
  public void replan(Supplier<List<Pace>> paces, long batches) {
    replan(paces, batches, _ -> {});
  }

  @Override
  public void replan(Supplier<List<Pace>> paces, long batches, Consumer<RoundPlan> ownLinks) {
    List<Pace> all = paces.get();
    double share = choosesWork && leastShare < 1 ? shareOfFastest(all, batches) : 1;
    long smaller = (long) (batches / share);
    List<Pace> usual = all.stream().map(pace -> pace.withBatch(share)).toList();
    // Whoever has chosen the rounds expects them to be synchronous.
    links.replan(
        RoundPlan.free(usual, smaller), choosesWork ? LONGEST_STALL : Double.POSITIVE_INFINITY);
    ownLinks.accept(RoundPlan.free(usual, smaller));
    usual = paces.get().stream().map(pace -> overLink(pace.withBatch(share))).toList();
    plan = length.plan(usual, smaller, plan).withShare(share);
  }

  /** The worker with the exchange that has been planned for all, if there is one. */
  private Pace overLink(Pace pace) {
    LinkPlan link = links.plan();
    return link == null ? pace : pace.withExchange(link.stall(), link.hidden());
  }

  @Override
  public LinkRules linkRules(LinkRules.Terms terms, ScheduledWorkers all) {
    return new PlannedLinks(terms, all, this);
  }

  @Override
  public PaceRules paceRules() {
    return new SteadyPaces();
  }

  @Override
  public int parts(int samples) {
    return samples;
  }

  @Override
  public void exchanged(Transfer exchange) {
    links.record(exchange);
  }

  @Override
  public @Nullable LinkPlan link() {
    return links.plan();
  }

  /**
   * The part of the shared batch that the fastest worker takes, in whole samples. The crowd's batch
   * falls as the crowd grows, because the first updates agree so much that only shorter steps gain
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
   * What a worker adds to the shared batch, where the fastest adds 1. A slower one brings fewer
   * samples, and each of them also counts less. One whose first round is out gets the benefit of
   * the doubt, for as long as it may still turn out to be fast.
   */
  private static double help(Pace pace, Pace fastest) {
    double step = pace.known() ? pace.step() : Math.max(pace.leastStep(), fastest.step());
    return Math.pow(fastest.step() / step, 2);
  }

  @Override
  public RoundPlan plan() {
    return plan;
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
  public Work ownWork(Pace worker, LocalSteps.Situation situation) {
    double least = choosesWork && leastShare < 1 ? worker.roundUp(leastShare) : 0;
    if (least > 0 && !worker.known() && plan.machines() > 1) {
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

  /** Counts work on the smaller batches of {@code usual} in those of the worker. */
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

  /** The learning rate may grow with this number, which must therefore match the weights. */
  @Override
  public double batchesOfAll(ScheduledWorker worker, ScheduledWorkers workers) {
    double all = worker.batchesOfAll();
    for (ScheduledWorker other : workers.all()) {
      all -= other != worker && other.active() && Weights.isUnproven(other) ? 1 : 0;
    }
    return Math.max(1, all);
  }

  @Override
  public double[] weigh(List<Contribution> round) {
    return weights.ofRound(round, plan);
  }

  @Override
  public double weigh(
      PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double at) {
    return weights.ofPush(push.report(), sender, workers, plan, at);
  }

  @Override
  public void assigned(ScheduledWorker worker, ScheduledWorkers workers) {
    Weights.assigned(worker, workers, plan);
  }

  @Override
  public void accepted(PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers) {
    weights.accepted(push, sender, workers.count());
  }

  @Override
  public void sketched(PeerId worker, byte[] sketch, double weight) {
    weights.agreement.add(worker.slot(), sketch, weight, plan.machines());
  }

  @Override
  public boolean passesOverWorkers() {
    return true;
  }

  @Override
  public boolean isAbsent(ScheduledWorker worker, ScheduledWorkers workers) {
    return worker.suspect();
  }

  @Override
  public LongRoundMomentum momentum() {
    return weights.momentum;
  }

  /** The agreement that has been measured, from 1/64 to 1. */
  public double agreement() {
    return weights.agreement.value();
  }

  @Override
  public State state(ScheduledWorkers workers) {
    List<List<Double>> flights =
        workers.all().stream()
            .map(ScheduledWorker::inFlight)
            .map(flight -> List.of(flight.own(), flight.sum(), flight.squares()))
            .toList();
    return new State(weights.agreement.state(), weights.momentum.state(), flights);
  }

  @Override
  public void restore(RoundPlan saved) {
    plan = saved;
  }

  @Override
  public void restore(State saved, ScheduledWorkers workers) {
    weights.agreement.restore(saved.agreement());
    weights.momentum.restore(saved.turn());
    int next = 0;
    for (ScheduledWorker worker : workers.all()) {
      List<Double> flight = saved.claims().get(next++);
      worker.inFlight().set(flight.get(0), flight.get(1), flight.get(2));
    }
  }
}
