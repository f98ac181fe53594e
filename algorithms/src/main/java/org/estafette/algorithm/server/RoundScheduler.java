package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.train.ScaledRate;
import org.estafette.algorithm.train.StepScale;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/** Assigns rounds: number of steps, shard, and position in the learning-rate schedule. */
final class RoundScheduler {
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  /** Steps of a round from which its mean learning rate is estimated. */
  private static final int RATE_SAMPLES = 8;

  /** The factor by which a round may be late without counting as stale: pushes come in bursts. */
  private static final double TOLERATED_DELAY = 4;

  /** Fewer are copied too quickly to matter. */
  private static final long MANY_PARAMETERS = 1 << 23;

  private final ServerPlan plan;
  private final KnownWorkers knownWorkers;
  private final Workers crew;
  private final SharedModel model;
  private final Deliveries deliveries;
  final SlowWorkers slowWorkers;

  /** Null unless all workers share one shard. */
  private final @Nullable StepQueue queue;

  private long[] shardProgress;
  private long done;
  private long outstanding;
  private long budget;

  /** Whether the size of the workers' steps follows the plan's learning rate. */
  private boolean knowsRate;

  private boolean ended;

  /** Maps a round's steps to those of its current phase. */
  IntUnaryOperator phaseSteps = steps -> steps;

  /** Workers that have yet to be assigned the current round; 0 in asynchronous runs. */
  int unassignedWorkers;

  /** Whether they split the remaining budget evenly instead of first come, first served. */
  boolean splitsEvenly;

  /** Whether a round ends when the slowest worker has pushed. */
  boolean synchronous;

  /** Whether a worker may take part in the current round. */
  Predicate<KnownWorkers.Member> selected = member -> true;

  RoundScheduler(ServerPlan plan, WeighedWorkers crew, SharedModel model) {
    this.crew = crew;
    this.knownWorkers = crew.known();
    this.model = model;
    this.plan = plan;
    this.deliveries = new Deliveries(knownWorkers);
    this.slowWorkers = new SlowWorkers(plan, knownWorkers);
    this.budget = plan.budget();
    this.knowsRate = plan.stepScale() != StepScale.UNKNOWN;
    this.queue = plan.sharesSteps() ? new StepQueue() : null;
    this.shardProgress = new long[plan.shardSizes().length];
  }

  /** Replaces the plan's budget of local steps. */
  void budget(long localSteps) {
    if (localSteps <= done) {
      throw new IllegalArgumentException(
          "budget=" + localSteps + " local steps (expected more than the " + done + " done)");
    }
    budget = localSteps;
    ended = false;
    // Workers that join from now on have a schedule of another length.
    knowsRate = false;
    knownWorkers.all().forEach(m -> m.busyRate = Double.NaN);
  }

  /** Local steps of the budget that are neither done nor assigned. */
  long unassigned() {
    return budget - done - outstanding;
  }

  /** Stops assigning rounds. */
  void end() {
    budget = done + outstanding;
    ended = true;
  }

  /** Whether the budget is all assigned, and was not cut short. */
  boolean nearsItsEnd() {
    return !ended && !available();
  }

  /**
   * Whether the member must leave some steps to others. If its push was unusable, it would probably
   * spoil the same steps again, or hold up the end of the run.
   */
  private boolean standsBack(KnownWorkers.Member member) {
    return member.guardStatus.suspect() && !splitsEvenly && knownWorkers.anyTrusted(selected);
  }

  /** The unassigned steps that the member may get. */
  long unassignedFor(KnownWorkers.Member member) {
    if (!standsBack(member)) {
      return unassigned();
    }
    return unassigned() - (queue == null ? plan.localSteps().fastest() : queue.waiting());
  }

  /** The member's next round; null if there are no steps for it. */
  @Nullable Assignment next(KnownWorkers.Member member, double at) {
    TrainOrder overlapped = member.overlapped;
    if (overlapped != null) {
      // Its steps are already deducted from the budget and the shard.
      member.overlapped = null;
      return assign(member, at, overlapped, true, "prefetched with the previous round");
    }
    long left = unassignedFor(member);
    if (left <= 0 || slowWorkers.waits(member, at)) {
      return null;
    }
    TrainOrder first = firstStep(member, member.round + 1, 0);
    // One step shows whether a slow worker has become faster.
    int wanted = member.aside() ? 1 : scheduledSteps(member, first);
    long share =
        splitsEvenly && unassignedWorkers > 1 ? Math.ceilDiv(left, unassignedWorkers) : left;
    unassignedWorkers = Math.max(0, unassignedWorkers - 1);
    int steps = (int) Math.min(wanted, Math.min(share, shareOfTheRest(member)));
    if (splitsEvenly && unassignedWorkers == 0 && left - steps == 1) {
      steps++; // A single step cannot be split, and so would get no round.
    }
    // One slow round must not rule a worker out. If it stays slow, its steps are repeated.
    boolean secondChance = member.aside() && !member.tried;
    if (finishTogether() && !secondChance) {
      steps = deliveries.stepsFor(member, steps, left, false, at);
    }
    return steps == 0
        ? null
        : assign(member, at, reserve(first, steps), false, reason(member, steps < wanted));
  }

  /** Decides anew which workers count for the lengths and weights of rounds. */
  void review(double at) {
    if (finishTogether() || averages()) {
      slowWorkers.review(at);
      for (KnownWorkers.Member m : knownWorkers.all()) {
        knownWorkers.passOver(m, (finishTogether() && m.waiting && available()) || isAbsent(m));
      }
    }
  }

  /** Whether pushes are weighed by {@link #shareOfSteps}. */
  boolean averages() {
    return !synchronous && plan.weighsBySpeed() && plan.rate() instanceof ScaledRate;
  }

  /** Whether the member would have a share in the mean of the workers without adding to it. */
  private boolean isAbsent(KnownWorkers.Member member) {
    return averages()
        && (member.guardStatus.quarantined()
            || (!slowWorkers.enabled
                && member.busySteps > 0
                && lateStride(member, member.busySteps) > plannedStride(member)));
  }

  /** Whether steps go to whoever delivers them first, so that a worker may get none of them. */
  boolean finishTogether() {
    return queue != null && !synchronous;
  }

  /**
   * Gives an idle member the steps that another one is late with, or as many of its own shard. They
   * are in the budget twice until one of the two has pushed or lost its round.
   */
  Assignment repeat(KnownWorkers.Member member, KnownWorkers.Member late, double at) {
    int shard = firstStep(member, member.round + 1, 0).shard();
    long start = queue == null ? shardProgress[shard] : late.busyStart;
    TrainOrder order = order(member, late.busySteps, shard, start, 0);
    shardProgress[shard] += order.steps();
    outstanding += order.steps();
    member.rival = late;
    late.rival = member;
    member.repeats = true;
    Assignment assignment = assign(member, at, order, false, "a round that another is late with");
    member.order = order;
    return assignment;
  }

  /**
   * Takes the round from the member's rival, if it has one, because the member has pushed first.
   */
  void overtakeRival(KnownWorkers.Member member) {
    KnownWorkers.Member rival = member.rival;
    if (rival != null) {
      reclaim(rival);
      rival.overtaken = true;
    }
  }

  /**
   * The most steps with which a worker does not hold up the end of a run on a shared shard: its
   * part, by speed, of all that is not in the model yet. Such runs often have few rounds.
   */
  private long shareOfTheRest(KnownWorkers.Member member) {
    return queue == null
        ? Long.MAX_VALUE
        : Math.max(1, Math.round((budget - done) / knownWorkers.stepsPerStepOf(member)));
  }

  /**
   * Steps that the schedule gives a worker for its next round.
   *
   * @param first the round's first step
   */
  private int scheduledSteps(KnownWorkers.Member member, TrainOrder first) {
    long left = Math.max(0, unassigned());
    double assigned = Math.min(1.0, (double) (done + outstanding) / budget);
    return phaseSteps.applyAsInt(
        plan.localSteps()
            .steps(
                new LocalSteps.Situation(
                    member.speed(),
                    knownWorkers.fastestSpeed(),
                    synchronous ? knownWorkers.slowestSpeed() : Double.NaN,
                    assigned,
                    exchangeCost(member),
                    () -> knownWorkers.shareOf(member),
                    step -> plan.rate().at(first, step),
                    Math.ceilDiv(
                        left,
                        Math.max(
                            1, unassignedWorkers > 0 ? unassignedWorkers : knownWorkers.live())))));
  }

  /** The seconds that an exchange costs the member, or what they are worth if it overlaps. */
  private double exchangeCost(KnownWorkers.Member member) {
    if (!shouldOverlap(member, plan.localSteps().fastest())) {
      return member.overhead;
    }
    return outlastsCopies()
        ? member.overlap.costWithCopies(model.parameters().length())
        : member.overlap.cost();
  }

  /**
   * Whether overlapped rounds are long beside a worker's copies of the parameters. A lone worker
   * has nobody to merge with, so short rounds gain nothing that would be worth that time.
   */
  private boolean outlastsCopies() {
    return knownWorkers.live() == 1
        && !plan.localSteps().longRoundsAlone()
        && model.parameters().length() >= MANY_PARAMETERS;
  }

  private Assignment assign(
      KnownWorkers.Member member, double at, TrainOrder order, boolean prefetched, String reason) {
    long round = ++member.round;
    member.prefetched = prefetched;
    member.tried = member.aside();
    knownWorkers.passOver(member, averages() && member.guardStatus.quarantined());
    // The answer to a worker that has waited brings whole parameters.
    member.predictable &= !member.waiting;
    member.busySteps = order.steps();
    member.busyShard = order.shard();
    member.hasShard = true;
    member.busyStart = order.shardStep();
    member.busyRate = meanRate(order);
    member.busyStride = order.scheduleStride();
    member.doneAtAssignment = done;
    member.busySince = at;
    member.overtaken = false;
    member.assignedAt = at;
    member.waiting = false;
    // A round that was lengthened for the copies is too short for the rest of an exchange.
    member.overlaps =
        shouldOverlap(member, outlastsCopies() ? plan.localSteps().fastest() : member.busySteps);
    if (!member.overlaps) {
      return new Assignment(round, order, reason);
    }
    member.order = order;
    member.overlapped = reserveOverlapped(member, at);
    return new Assignment(round, order, reason, member.overlapped);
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

  /**
   * The weight of the member's push in a mean of workers with a {@link ScaledRate}: its share of
   * all steps. The round's rate was scaled for the workers of its time, so the share is never above
   * what it was then, and newcomers lower it only as far as they would have shortened the steps. A
   * push that comes more than {@link #TOLERATED_DELAY} times as late as planned has that many times
   * the share that it really had, so the weight falls without a jump.
   */
  double shareOfSteps(KnownWorkers.Member member, int steps) {
    double stride = plannedStride(member);
    if (plan.rate() instanceof ScaledRate rate && !Double.isNaN(member.busyRate)) {
      stride = rate.workersToAverage(member.busyRate, member.busyStride, stride);
    }
    return 1 / Math.max(stride, lateStride(member, steps));
  }

  private double plannedStride(KnownWorkers.Member member) {
    return Math.max(member.busyStride, knownWorkers.stepsPerStepOf(member));
  }

  private double lateStride(KnownWorkers.Member member, int steps) {
    return (done - member.doneAtAssignment) / (TOLERATED_DELAY * steps);
  }

  /** About the learning rate that many steps ago; NaN if the size of steps need not follow it. */
  double rateBefore(long steps) {
    int schedules = plan.schedule() == ServerPlan.ScheduleScope.SHARD ? shardProgress.length : 1;
    return knowsRate ? plan.rate().at((double) Math.max(0, done - steps) / schedules) : Double.NaN;
  }

  /**
   * Whether the member should overlap its exchanges with rounds of {@code steps} steps. Once it
   * does, the hidden wait is no longer measured, so it never switches back.
   */
  private boolean shouldOverlap(KnownWorkers.Member member, int steps) {
    if (member.overlaps || plan.overlapAbove() == 0) {
      return true;
    }
    return !(knownWorkers.live() == 1 && plan.localSteps().longRoundsAlone())
        && member.overhead > plan.overlapAbove() * steps * member.secondsPerStep();
  }

  /**
   * Assigns the overlapped round, which follows the current one. Null if the member is in
   * quarantine or set aside. Near the end, no worker should hold two rounds while another has none:
   * without a forecast, the remaining budget must cover a round for every live worker.
   */
  private @Nullable TrainOrder reserveOverlapped(KnownWorkers.Member member, double at) {
    TrainOrder first = firstStep(member, member.round + 1, member.busySteps);
    int steps = scheduledSteps(member, first);
    long left = unassignedFor(member);
    if (!model.sameParameters(first.shard(), member.busyShard)) {
      return null; // Other parameters cannot start from this one's result.
    }
    if (member.guardStatus.quarantined() || member.aside()) {
      return null;
    }
    if (finishTogether() && member.predictable) {
      steps = deliveries.stepsFor(member, steps, left, true, at);
    } else if (left < (long) steps * knownWorkers.live()) {
      return null;
    }
    return steps == 0 ? null : reserve(first, steps);
  }

  /**
   * Chooses where a round begins.
   *
   * @param before steps that the member takes before this round
   */
  private TrainOrder firstStep(KnownWorkers.Member member, long round, int before) {
    int shard = model.chooseShard(member, crew, shardProgress, uniform(member, round));
    if (shard < 0 || shard >= shardProgress.length) {
      throw new IllegalStateException(
          plan.shards().getClass().getName()
              + " chose shard "
              + shard
              + " (expected 0 … "
              + (shardProgress.length - 1)
              + ")");
    }
    long start =
        queue == null
            ? shardProgress[shard]
            : standsBack(member) ? queue.nextFresh() : queue.next();
    return order(member, 1, shard, start, before);
  }

  /** Takes a round's steps from the budget and the shard. */
  private TrainOrder reserve(TrainOrder first, int wanted) {
    int steps = queue == null ? wanted : queue.take(first.shardStep(), wanted);
    shardProgress[first.shard()] += steps;
    outstanding += steps;
    return new TrainOrder(
        steps, first.shard(), first.shardStep(), first.scheduleStep(), first.scheduleStride());
  }

  private void giveBack(TrainOrder order, boolean refused) {
    shardProgress[order.shard()] -= order.steps();
    outstanding -= order.steps();
    requeue(order.shardStep(), order.steps(), refused);
  }

  private void requeue(long start, int steps, boolean refused) {
    if (queue != null) {
      queue.giveBack(start, steps, refused);
    }
  }

  /**
   * Assigns the member's current round again because the answer may have been lost: same number,
   * steps and shard, so that the budget stays exact whichever answer arrives.
   */
  Assignment reassign(KnownWorkers.Member member, double at) {
    member.assignedAt = at;
    member.waiting = false;
    if (member.order != null) {
      return new Assignment(member.round, member.order, "the same round again", member.overlapped);
    }
    int shard = member.busyShard;
    long start = queue == null ? shardProgress[shard] - member.busySteps : member.busyStart;
    return new Assignment(
        member.round, order(member, member.busySteps, shard, start, 0), "the same round again");
  }

  private TrainOrder order(
      KnownWorkers.Member member, int steps, int shard, long start, int before) {
    return switch (plan.schedule()) {
      case SHARD -> new TrainOrder(steps, shard, start, start, 1);
      case RUN -> {
        double stride = knownWorkers.stepsPerStepOf(member);
        // Position that the schedule will have reached when the steps before this round are done.
        yield new TrainOrder(steps, shard, start, done + before * stride, stride);
      }
    };
  }

  /** Whether unassigned steps are left. */
  boolean available() {
    return unassigned() > 0;
  }

  /** Records an accepted push of {@code steps} steps. */
  void recordPush(KnownWorkers.Member member, int steps) {
    outstanding -= member.busySteps;
    shardProgress[member.busyShard] += steps - member.busySteps;
    requeue(member.busyStart + steps, member.busySteps - steps, false);
    member.busySteps = 0;
    member.order = null;
    done += steps;
  }

  /**
   * Returns the steps of the member's lost or refused round to the budget, and those of a round
   * assigned for overlap, whose number is not used again. Steps that it has a rival for stay with
   * that one.
   *
   * @return steps of the current round
   */
  int reclaim(KnownWorkers.Member member) {
    int steps = member.busySteps;
    outstanding -= steps;
    shardProgress[member.busyShard] -= steps;
    boolean refused = member.guardStatus.suspect() && !member.quarantinedRound;
    KnownWorkers.Member rival = member.rival;
    if (rival == null) {
      requeue(member.busyStart, steps, refused);
    } else {
      member.rival = null;
      member.repeats = false;
      rival.rival = null;
      rival.repeats = false;
    }
    member.busySteps = 0;
    member.order = null;
    TrainOrder overlapped = member.overlapped;
    if (overlapped != null) {
      giveBack(overlapped, refused);
      member.overlapped = null;
      member.round++;
      return steps > 0 ? steps : overlapped.steps();
    }
    return steps;
  }

  /**
   * Returns the steps of a round just assigned in quarantine to the budget at once: its push will
   * not count.
   */
  void flagQuarantinedRound(KnownWorkers.Member member) {
    member.quarantinedRound = member.guardStatus.quarantined();
    if (member.quarantinedRound) {
      reclaim(member);
    }
  }

  boolean exhausted() {
    return done >= budget;
  }

  long localSteps() {
    return done;
  }

  /**
   * Steps taken or assigned on each shard, without overlapped and repeated rounds: a restored
   * server assigns those again.
   */
  long[] shardProgress() {
    long[] progress = shardProgress.clone();
    for (KnownWorkers.Member m : knownWorkers.all()) {
      if (m.overlapped != null) {
        progress[m.overlapped.shard()] -= m.overlapped.steps();
      }
      progress[m.busyShard] -= m.repeats ? m.busySteps : 0;
    }
    return progress;
  }

  void restore(long localSteps, long[] progress, List<WorkerRecord> workers) {
    if (progress.length != shardProgress.length) {
      throw new IllegalArgumentException(
          "saved shards="
              + progress.length
              + " (expected "
              + shardProgress.length
              + ", the dataset's shard count)");
    }
    this.done = localSteps;
    this.outstanding = workers.stream().mapToLong(WorkerRecord::busySteps).sum();
    this.shardProgress = progress.clone();
  }

  /** The steps of a shared shard that were handed out and are not in the model; otherwise none. */
  List<OpenSteps> openSteps() {
    if (queue == null) {
      return List.of();
    }
    List<OpenSteps> open = new ArrayList<>(queue.returned());
    for (KnownWorkers.Member m : knownWorkers.all()) {
      if (m.busySteps > 0 && !m.repeats) {
        open.add(new OpenSteps(m.busyStart, m.busySteps, m.id.slot()));
      }
      if (m.overlapped != null) {
        open.add(new OpenSteps(m.overlapped.shardStep(), m.overlapped.steps(), OpenSteps.NOBODY));
      }
    }
    return open;
  }

  /** The reverse of {@link #openSteps}, once the steps done and the workers are restored. */
  void restoreOpenSteps(List<OpenSteps> open) {
    knownWorkers.all().forEach(m -> m.doneAtAssignment = done);
    if (queue == null) {
      return;
    }
    queue.restore(done + open.stream().mapToLong(OpenSteps::steps).sum());
    for (OpenSteps steps : open) {
      KnownWorkers.Member holder =
          steps.slot() == OpenSteps.NOBODY ? null : knownWorkers.find(PeerId.worker(steps.slot()));
      if (holder != null && holder.busySteps > 0) {
        holder.busyStart = steps.start();
      } else {
        queue.giveBack(steps.start(), steps.steps(), false);
      }
    }
  }

  /** Unlike {@link #shardProgress} and {@link #openSteps}, this takes no round back. */
  ScheduleState.Steps exactSteps() {
    return new ScheduleState.Steps(
        outstanding,
        Arrays.stream(shardProgress).boxed().toList(),
        queue == null ? 0 : queue.nextFresh(),
        queue == null ? List.of() : queue.returned());
  }

  void restoreExactly(ScheduleState.Steps steps) {
    outstanding = steps.outstanding();
    Arrays.setAll(shardProgress, steps.shardProgress()::get);
    if (queue != null) {
      queue.restore(steps.fresh());
      for (OpenSteps returned : steps.returned()) {
        queue.giveBack(returned.start(), returned.steps(), true);
      }
    }
  }

  private String reason(KnownWorkers.Member member, boolean cut) {
    if (cut) {
      return "the rest of the budget";
    }
    return plan.localSteps().reason(!Double.isNaN(member.secondsPerStep()));
  }

  private double uniform(KnownWorkers.Member member, long round) {
    long key = plan.seed() + GOLDEN * (31L * member.id.slot() + 1) + round * 0xD1B54A32D192ED03L;
    return new SplittableRandom(key).nextDouble();
  }
}
