package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.COST_OF_HIDDEN;
import static org.estafette.algorithm.scheduler.Constants.EXCHANGES_OF_A_CUT_ROUND;
import static org.estafette.algorithm.scheduler.Constants.MOST_STEPS;

import java.util.Objects;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.LinkTerms;
import org.estafette.algorithm.scheduler.Offer;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.train.StepScale;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Turns the work that the {@link Roster} chooses into assignments: samples, shard, and position in
 * the learning-rate schedule. Every round begins here, and ends in the {@link StepBudget}.
 */
final class RoundScheduler {
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  /** A round's mean learning rate is estimated from at most this many of its steps. */
  private static final int RATE_SAMPLES = 8;

  /** The kind of a round: common to many workers, a worker's own, overlapped, or repeated. */
  private enum Origin {
    COMMON,
    OWN,
    PREFETCHED,
    BACKUP
  }

  private final ServerPlan plan;
  private final WeighedWorkers scheduled;
  private final ActiveWorkers active;
  private final StepBudget budget;
  private final Pacing pacing;
  private final SharedModel model;
  private final CommonRound common;
  private LinkTerms linkTerms;
  private final Roster roster;

  /** Whether the size of the workers' steps follows the plan's learning rate. */
  private boolean knowsRate;

  RoundScheduler(
      ServerPlan plan,
      Pacing pacing,
      WeighedWorkers scheduled,
      SharedModel model,
      CommonRound common) {
    this.common = common;
    this.linkTerms =
        new LinkTerms(
            plan.localSteps(),
            plan.overlapAbove(),
            pacing instanceof Lockstep,
            plan.budget(),
            model.parameters().length(),
            scheduled);
    this.roster = pacing.workers.roster;
    this.plan = plan;
    this.scheduled = scheduled;
    this.active = pacing.workers.active;
    this.budget = pacing.budget;
    this.pacing = pacing;
    this.model = model;
    this.knowsRate = plan.stepScale() != StepScale.UNKNOWN;
  }

  /** Begins the worker's next round; null if there are no steps for it. */
  @Nullable Assignment next(KnownWorker worker, double at) {
    TrainOrder overlapped = worker.overlapped();
    if (overlapped != null) {
      // The overlapped round's steps are already deducted from the budget and the shard.
      return assign(
          worker, overlapped, Origin.PREFETCHED, "prefetched with the previous round", at);
    }
    if (!pacing.isEligible(worker, at)) {
      return null;
    }
    int shard = chooseShard(worker);
    Offer offer = offer(worker, shard, common.left(at), at);
    Work wanted = offer.work().withSteps(pacing.untilExchange(offer.work().steps()));
    int steps = pacing.grant(worker, wanted, at);
    if (steps == 0) {
      return null;
    }
    String reason = steps < wanted.steps() ? "the rest of the budget" : offer.reason();
    TrainOrder order = reserve(worker, shard, wanted.withSteps(steps));
    return assign(worker, order, offer.shared() ? Origin.COMMON : Origin.OWN, reason, at);
  }

  private TrainOrder reserve(KnownWorker worker, int shard, Work work) {
    Samples samples = budget.reserve(worker, shard, work, pacing.standsBack(worker));
    return order(
        worker, samples.work(budget.batch), shard, samples.step(budget.batch), heldBatches(worker));
  }

  private static double heldBatches(KnownWorker worker) {
    return worker.assignedSteps() * worker.round().share();
  }

  /** Has an idle worker repeat a late round, or take as many steps on a shard of its own. */
  Assignment repeat(KnownWorker worker, KnownWorker late, double at) {
    int shard = chooseShard(worker);
    long start = budget.startOfBackup(shard, late.round());
    TrainOrder order = order(worker, late.round().work(), shard, start, 0);
    budget.reserveBackup(order);
    Assignment assignment =
        assign(worker, order, Origin.BACKUP, "a round that another is late with", at);
    worker.backUp(late);
    return assignment;
  }

  /**
   * Assigns the worker's current round again because the answer may have been lost: same number,
   * steps and shard, so that the budget stays exact whichever answer arrives.
   */
  Assignment reassign(KnownWorker worker, double at) {
    worker.timings.sent(at);
    Round round = worker.round();
    TrainOrder order = round.fixedOrder();
    if (order == null) {
      order = order(worker, round.work(), round.shard(), budget.startOfResent(round), 0);
    }
    return new Assignment(
        worker.roundNumber(), order, "the same round again", worker.overlapped(), format(worker));
  }

  private Assignment assign(
      KnownWorker worker, TrainOrder order, Origin origin, String reason, double at) {
    SlowWorkers.getsRound(worker);
    worker.participation.passOver(scheduled.weighting().isAbsent(worker, scheduled));
    boolean overlaps = roster.overlaps(worker, order.steps(), linkTerms);
    common.assigned(
        worker,
        origin == Origin.PREFETCHED
            ? common.isInTime(worker, order, at)
            : origin == Origin.COMMON && !overlaps);
    worker.begin(
        new Round(
            order.steps(),
            order.share(),
            order.shard(),
            order.shardStep(),
            order.scheduleStride(),
            meanRate(order),
            budget.coordinator.stepsDone(),
            at,
            origin == Origin.PREFETCHED,
            overlaps,
            overlaps || origin == Origin.BACKUP ? order : null));
    boolean shared =
        origin == Origin.COMMON || (origin == Origin.PREFETCHED && common.includes(worker));
    worker.timings.codec.begins(shared ? OptionalLong.of(common.takeTurn()) : OptionalLong.empty());
    worker.link().copies(linkTerms.copies());
    worker.link().shortestOverlap(linkTerms.shortestOverlap());
    scheduled.weighting().assigned(worker, scheduled);

    if (origin != Origin.PREFETCHED) {
      noteLoneRound(worker, worker.roundNumber(), order.steps());
    }
    if (overlaps) {
      prefetch(worker, at);
    }
    worker.heldBack.begins(mayBeLast(worker, order, origin));
    return new Assignment(worker.roundNumber(), order, reason, worker.overlapped(), format(worker));
  }

  /** Whether the other workers may take all remaining steps while this one trains that round. */
  private boolean mayBeLast(KnownWorker worker, TrainOrder order, Origin origin) {
    if (worker.timings.codec.turn().isEmpty() || worker.overlapped() != null) {
      return false;
    }
    if (worker.participation.aside() && origin != Origin.PREFETCHED) {
      return false; // The round is only a trial.
    }
    Timings timings = worker.timings;
    double steps = worker.shareTaken * order.steps() * order.share();
    double meanwhile =
        timings.speedKnown() ? (timings.exchange() + timings.forWholePush()) * timings.speed() : 0;
    double ofAll = (steps + meanwhile) * active.stepsPerStepOf(worker);
    return budget.coordinator.unassigned() < ofAll;
  }

  /** Assigns the overlapped round, which follows the current one, if there are steps for it. */
  private void prefetch(KnownWorker worker, double at) {
    int shard = chooseShard(worker);
    if (!model.sameParameters(shard, worker.shard())) {
      return; // Other parameters cannot start from this one's result.
    }
    if (worker.standing.quarantined() || worker.participation.aside()) {
      return; // Its current round is only a trial.
    }
    Work wanted = offer(worker, shard, roster.plan().seconds(), at).work();
    int steps = pacing.grantOverlapped(worker, wanted, at);
    if (steps != 0) {
      worker.prefetch(reserve(worker, shard, wanted.withSteps(steps)));
      noteLoneRound(worker, worker.roundNumber() + 1, steps);
    }
  }

  private void noteLoneRound(KnownWorker worker, long number, int steps) {
    if (active.count() == 1
        && steps > MOST_STEPS
        && plan.localSteps() instanceof LocalSteps.ByCost) {
      worker.lastLoneRound = number;
    }
  }

  long roundToEnd(@Nullable KnownWorker worker) {
    return worker != null && active.count() > 1 && worker.roundNumber() <= worker.lastLoneRound
        ? worker.lastLoneRound
        : 0;
  }

  void standsFor(long parameters) {
    linkTerms = linkTerms.withParameters(parameters);
  }

  private int chooseShard(KnownWorker worker) {
    long round = worker.roundNumber() + 1;
    long key = plan.seed() + GOLDEN * (31L * worker.id().slot() + 1) + round * 0xD1B54A32D192ED03L;
    long[] shardProgress = budget.shardProgress();
    int shard =
        model.chooseShard(worker, scheduled, shardProgress, new SplittableRandom(key).nextDouble());
    if (shard < 0 || shard >= shardProgress.length) {
      String choice = plan.shards().getClass().getName();
      throw new IllegalStateException(
          Texts.format(
              "%s chose shard %s (expected 0 … %s)", choice, shard, shardProgress.length - 1));
    }
    return shard;
  }

  /**
   * Places a round in the learning-rate schedule.
   *
   * @param before batches that the worker trains before this round
   */
  private TrainOrder order(KnownWorker worker, Work work, int shard, long start, double before) {
    return switch (plan.schedule()) {
      case SHARD -> {
        long batches = StepNumbers.firstSample(start, budget.batch) / budget.batch;
        yield new TrainOrder(
            work.steps(), shard, start, (double) batches, work.share(), 0, work.share());
      }
      case RUN -> {
        double ofAll = scheduled.weighting().batchesOfAll(worker, scheduled);
        double stride = Math.max(1, ofAll * work.share());
        double position = budget.coordinator.position() + before * ofAll;
        yield new TrainOrder(work.steps(), shard, start, position, stride, 0, work.share());
      }
    };
  }

  /** The roster's next round for the worker, when so many seconds of the common round are left. */
  private Offer offer(KnownWorker worker, int shard, double seconds, double at) {
    Offer offer = roster.next(worker, seconds, () -> situation(worker, shard));
    int most = offer.shared() ? Integer.MAX_VALUE : mostSteps(worker, at);
    return offer.work().steps() <= most
        ? offer
        : new Offer(offer.work().withSteps(most), false, offer.reason());
  }

  /** What the length of a worker's own round depends on. */
  private LocalSteps.Situation situation(KnownWorker worker, int shard) {
    TrainOrder first =
        order(worker, Work.whole(1), shard, budget.nextStep(shard), heldBatches(worker));
    return new LocalSteps.Situation(
        worker.timings.speed(),
        active.fastestSpeed(),
        pacing.pace(),
        budget.assignedShare(),
        budget.exchangeCost(roster.cost(worker, linkTerms)),
        () -> active.shareOf(worker),
        step -> plan.rate().at(first, step),
        Math.ceilDiv(Math.max(0, budget.coordinator.unassigned()), Math.max(1, pacing.takers())));
  }

  private @Nullable PushFormat format(KnownWorker worker) {
    OptionalLong turn = worker.timings.codec.turn();
    PushFormat format = turn.isPresent() ? roster.format(worker, turn.getAsLong()) : null;
    return worker.heldBack.wantsWhole()
        ? Objects.requireNonNullElse(format, new PushFormat(null, worker.roundNumber()))
            .wholeIf(true)
        : format;
  }

  /** Limits a lone worker's round, because checkpoints and newcomers have to wait for its end. */
  private int mostSteps(KnownWorker worker, double at) {
    Timings timings = worker.timings;
    if (active.count() > 1 || !timings.speedKnown()) {
      return Integer.MAX_VALUE;
    }
    double longest = plan.localSteps().longestRoundAlone();
    for (KnownWorker other : scheduled.all()) {
      if (other.participation.aside() && other.training() && !other.timings.speedKnown()) {
        // That newcomer may be fast, and only its first exchange slow.
        longest = Math.min(longest, at - other.round().assignedAt());
      }
    }
    double exchange =
        Math.max(timings.exchange(), COST_OF_HIDDEN * timings.link.times.usualSeconds());
    double seconds = Math.max(longest, EXCHANGES_OF_A_CUT_ROUND * exchange);
    return Math.max(plan.localSteps().fastest(), (int) (seconds * timings.speed()));
  }

  private double meanRate(TrainOrder order) {
    if (!knowsRate) {
      return Double.NaN;
    }
    int samples = Math.min(order.steps(), RATE_SAMPLES);
    double sum = 0;
    for (int i = 0; i < samples; i++) {
      double step = (i + 0.5) * order.steps() / samples - 0.5;
      sum += plan.rate().at(order, step);
    }
    return sum / samples;
  }

  /** The learning rate about that many steps ago; NaN if step sizes need not follow the rate. */
  double rateBefore(long steps) {
    int schedules =
        plan.schedule() == ServerPlan.ScheduleScope.SHARD ? plan.shardSizes().length : 1;
    return knowsRate
        ? plan.rate().at((double) Math.max(0, budget.coordinator.position() - steps) / schedules)
        : Double.NaN;
  }

  void forgetRates() {
    knowsRate = false;
    scheduled.all().forEach(KnownWorker::forgetRate);
  }
}
