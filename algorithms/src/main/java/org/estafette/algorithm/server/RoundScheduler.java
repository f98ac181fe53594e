package org.estafette.algorithm.server;

import java.util.SplittableRandom;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.train.StepScale;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * Assigns rounds: number of steps, shard, and position in the learning-rate schedule. Every round
 * begins here, and ends in the {@link StepBudget}.
 */
final class RoundScheduler {
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  /** Steps of a round from which its mean learning rate is estimated. */
  private static final int RATE_SAMPLES = 8;

  /** So many exchanges last longer than a round at their usual share, which is thus never cut. */
  private static final double EXCHANGES_OF_A_CUT_ROUND = 7;

  /** How a worker comes by a round. */
  private enum Origin {
    NEW,
    PREFETCHED,
    BACKUP
  }

  private final ServerPlan plan;
  private final WeighedWorkers crew;
  private final ActiveWorkers active;
  private final StepBudget budget;
  private final StepSharing sharing;
  private final SharedModel model;

  /** Whether the size of the workers' steps follows the plan's learning rate. */
  private boolean knowsRate;

  RoundScheduler(ServerPlan plan, Policies<?> policies, WeighedWorkers crew, SharedModel model) {
    this.plan = plan;
    this.crew = crew;
    this.active = policies.workers().active;
    this.budget = policies.budget();
    this.sharing = policies.sharing();
    this.model = model;
    this.knowsRate = plan.stepScale() != StepScale.UNKNOWN;
  }

  /** Begins the worker's next round; null if there are no steps for it. */
  @Nullable Assignment next(KnownWorker worker, double at) {
    TrainOrder overlapped = worker.overlapped();
    if (overlapped != null) {
      // Its steps are already deducted from the budget and the shard.
      return assign(
          worker, overlapped, Origin.PREFETCHED, "prefetched with the previous round", at);
    }
    if (!sharing.isEligible(worker, at)) {
      return null;
    }
    TrainOrder first = firstStep(worker);
    // One step shows whether a slow worker has become faster.
    int wanted = worker.participation.aside() ? 1 : scheduledSteps(worker, first, at);
    int steps = sharing.grant(worker, wanted, at);
    if (steps == 0) {
      return null;
    }
    String reason =
        steps < wanted
            ? "the rest of the budget"
            : plan.localSteps().reason(worker.timings.speedKnown());
    return assign(
        worker, budget.reserve(sized(worker, first, wanted, at), steps), Origin.NEW, reason, at);
  }

  /** Cuts the batch of a worker whose single step would outlast the fastest worker's round. */
  private TrainOrder sized(KnownWorker worker, TrainOrder first, int steps, double at) {
    if (steps > 1 || sharing.slowWorkers.parts(worker) == 1) {
      return first;
    }
    double fastest = active.fastestSpeed();
    double batches = scheduledSteps(worker, fastest, first, at) * worker.timings.speed() / fastest;
    return first.withShare(plan.batch().shareFor(batches, worker.roundNumber()));
  }

  /** Gives an idle worker the steps that another one is late with, or as many of its own shard. */
  Assignment repeat(KnownWorker worker, KnownWorker late, double at) {
    int shard = chooseShard(worker);
    long start = budget.startOfBackup(shard, late.round());
    TrainOrder order =
        order(worker, late.assignedSteps(), shard, start, 0).withShare(late.round().share());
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
      order =
          order(worker, round.steps(), round.shard(), budget.startOfResent(round), 0)
              .withShare(round.share());
    }
    return new Assignment(worker.roundNumber(), order, "the same round again", worker.overlapped());
  }

  private Assignment assign(
      KnownWorker worker, TrainOrder order, Origin origin, String reason, double at) {
    SlowWorkers.getsRound(worker);
    worker.participation.passOver(crew.weighting().isAbsent(worker));
    // A round that was lengthened for the copies is too short for the rest of an exchange.
    boolean overlaps =
        shouldOverlap(worker, leastCost() > 0 ? plan.localSteps().fastest() : order.steps());
    worker.begin(
        new Round(
            order.steps(),
            order.share(),
            order.shard(),
            order.shardStep(),
            order.scheduleStride(),
            meanRate(order),
            budget.done(),
            at,
            origin == Origin.PREFETCHED,
            overlaps,
            overlaps || origin == Origin.BACKUP ? order : null));
    crew.weighting().assigned(worker);
    if (overlaps) {
      prefetch(worker, at);
    }
    return new Assignment(worker.roundNumber(), order, reason, worker.overlapped());
  }

  /** Adds the overlapped round, which follows the current one, if there are steps for it. */
  private void prefetch(KnownWorker worker, double at) {
    TrainOrder first = firstStep(worker);
    if (!model.sameParameters(first.shard(), worker.shard())) {
      return; // Other parameters cannot start from this one's result.
    }
    if (worker.standing.quarantined() || worker.participation.aside()) {
      return; // Its current round is only a trial.
    }
    int wanted = scheduledSteps(worker, first, at);
    int steps = sharing.grantOverlapped(worker, wanted, at);
    if (steps != 0) {
      worker.prefetch(budget.reserve(sized(worker, first, wanted, at), steps));
    }
  }

  /** Chooses where the worker's next round begins. */
  private TrainOrder firstStep(KnownWorker worker) {
    int shard = chooseShard(worker);
    long start = budget.startOfNext(shard, sharing.standsBack(worker));
    return order(worker, 1, shard, start, worker.assignedSteps());
  }

  private int chooseShard(KnownWorker worker) {
    long round = worker.roundNumber() + 1;
    long key = plan.seed() + GOLDEN * (31L * worker.id().slot() + 1) + round * 0xD1B54A32D192ED03L;
    long[] shardProgress = budget.shardProgress();
    int shard =
        model.chooseShard(worker, crew, shardProgress, new SplittableRandom(key).nextDouble());
    if (shard < 0 || shard >= shardProgress.length) {
      throw new IllegalStateException(
          plan.shards().getClass().getName()
              + " chose shard "
              + shard
              + " (expected 0 … "
              + (shardProgress.length - 1)
              + ")");
    }
    return shard;
  }

  /**
   * Places a round in the learning-rate schedule.
   *
   * @param before steps that the worker takes before this round
   */
  private TrainOrder order(KnownWorker worker, int steps, int shard, long start, int before) {
    return switch (plan.schedule()) {
      case SHARD -> new TrainOrder(steps, shard, start, start, 1);
      case RUN -> {
        double stride = active.stepsPerStepOf(worker);
        yield new TrainOrder(steps, shard, start, budget.position() + before * stride, stride);
      }
    };
  }

  /**
   * Steps that the schedule gives a worker for its next round.
   *
   * @param first the round's first step
   */
  private int scheduledSteps(KnownWorker worker, TrainOrder first, double at) {
    return scheduledSteps(worker, worker.timings.speed(), first, at);
  }

  private int scheduledSteps(KnownWorker worker, double speed, TrainOrder first, double at) {
    LocalSteps.Situation situation =
        new LocalSteps.Situation(
            speed,
            active.fastestSpeed(),
            sharing.pace(),
            budget.assignedShare(),
            exchangeCost(worker),
            () -> active.shareOf(worker),
            step -> plan.rate().at(first, step),
            Math.ceilDiv(Math.max(0, budget.unassigned()), Math.max(1, sharing.takers())));
    return sharing.untilExchange(
        Math.min(plan.localSteps().steps(situation), mostSteps(worker, at)));
  }

  /** Cuts a lone worker's round for the sake of checkpoints and newcomers. */
  private int mostSteps(KnownWorker worker, double at) {
    Timings timings = worker.timings;
    if (active.count() > 1 || !timings.speedKnown()) {
      return Integer.MAX_VALUE;
    }
    double longest = plan.localSteps().longestRoundAlone();
    for (KnownWorker other : crew.all()) {
      if (other.participation.aside() && other.training() && !other.timings.speedKnown()) {
        // It may be fast, and only its first exchange slow.
        longest = Math.min(longest, at - other.round().assignedAt());
      }
    }
    double exchange = Math.max(timings.exchange(), timings.overlap.cost());
    double seconds = Math.max(longest, EXCHANGES_OF_A_CUT_ROUND * exchange);
    return Math.max(plan.localSteps().fastest(), (int) (seconds * timings.speed()));
  }

  /** The seconds that an exchange costs the worker, or what they are worth if it overlaps. */
  private double exchangeCost(KnownWorker worker) {
    if (!shouldOverlap(worker, plan.localSteps().fastest())) {
      return overhead(worker);
    }
    return Math.max(worker.timings.overlap.cost(), leastCost());
  }

  /** Until a link is measured, the copies alone spare a fast worker more rounds of one step. */
  private double overhead(KnownWorker worker) {
    double measured = crew.weighting().overhead(worker.timings);
    return measured == 0
            && !worker.timings.predictable()
            && plan.overlaps()
            && copies().seconds() > worker.timings.secondsPerStep()
        ? copies().seconds()
        : measured;
  }

  /**
   * Whether the worker should overlap its exchanges with rounds of {@code steps} steps. Once it
   * does, the hidden wait is no longer measured, so it never switches back.
   */
  private boolean shouldOverlap(KnownWorker worker, int steps) {
    if (worker.round().overlaps() || plan.overlapAbove() == 0) {
      return true;
    }
    return !(active.count() == 1 && plan.localSteps().longRoundsAlone())
        && overhead(worker) > plan.overlapAbove() * steps * worker.timings.secondsPerStep();
  }

  /** The cost that keeps overlapped rounds long enough for the weights and a worker's copies. */
  private double leastCost() {
    double ofWeights = crew.weighting().leastOverlapCost() / active.fastestSpeed();
    return ofWeights > costOfCopies() ? ofWeights : costOfCopies();
  }

  private double costOfCopies() {
    if (active.count() == 1 && !plan.localSteps().longRoundsAlone()) {
      return copies().alone();
    }
    return copies().amongSeveral(plan.budget() / active.fastestSpeed());
  }

  private CopyCost copies() {
    return new CopyCost(model.parameters().length());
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

  /** About the learning rate that many steps ago; NaN if the size of steps need not follow it. */
  double rateBefore(long steps) {
    int schedules =
        plan.schedule() == ServerPlan.ScheduleScope.SHARD ? plan.shardSizes().length : 1;
    return knowsRate
        ? plan.rate().at((double) Math.max(0, budget.position() - steps) / schedules)
        : Double.NaN;
  }

  /** Records that the size of steps no longer follows the plan's learning rate. */
  void forgetRates() {
    knowsRate = false;
    crew.all().forEach(KnownWorker::forgetRate);
  }
}
