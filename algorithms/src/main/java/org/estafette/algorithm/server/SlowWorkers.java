package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.Locale;
import org.estafette.algorithm.pace.CommonRounds;
import org.estafette.algorithm.pace.CrowdLimit;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.server.Activity.Voided;

/**
 * Sets workers aside that would add too little to a run, or do it harm. They wait, apart from a
 * round now and then that shows whether they have become faster, and the others train as if they
 * were not there.
 */
final class SlowWorkers {
  /**
   * The least part of the faster workers' speed that a worker must add. Below it, each of its steps
   * arrives after ten of theirs. It then teaches the model little, and its samples are used up.
   */
  private static final double LEAST_GAIN = 0.1;

  /** A worker is measured against those that are so much faster, so equals never displace it. */
  private static final double FASTER = 2;

  /**
   * A slow worker waits as long as so many of its rounds take, which leaves it below 1 % of the
   * steps.
   */
  private static final double ROUNDS_BETWEEN_TRIALS = 10;

  /** A wait or a round that is shorter may be a cold start or the end, and is not worth a word. */
  private static final double NOTABLE_SECONDS = 30;

  /** The fastest worker's steps during one step that has next to no weight. */
  private static final double STALEST = 32;

  /** Who is too slow. */
  enum Criterion {
    NOBODY,
    /** For the samples that it would use up. */
    ADDS_LITTLE,
    /** For its asynchronous pushes to count. */
    STALE,
    /** For {@link CommonRounds}. */
    HOLDS_UP_ROUNDS
  }

  /** How one worker compared with the others at the latest review. */
  static final class Rating {
    private double rate = Double.NaN;
    private double othersRate;
    private boolean tried;
    private boolean unused;

    /** The worker's steps per second over its link. */
    double rate() {
      return rate;
    }

    /** The steps per second of the workers that it is measured against. */
    double othersRate() {
      return othersRate;
    }

    /** Whether the worker was set aside when it got its latest round. */
    boolean tried() {
      return tried;
    }

    /** Whether the worker has been out of use for more than a moment. */
    boolean unused() {
      return unused;
    }

    void restore(ScheduleState.Worker saved) {
      rate = saved.rate();
      othersRate = saved.othersRate();
      tried = saved.tried();
      unused = saved.unused();
    }
  }

  private final KnownWorkers workers;
  private final LocalSteps schedule;
  final boolean enabled;
  private final Criterion criterion;
  private final int samples;

  /** The fewest steps per second that are of use, at any batch size. */
  private double leastPace;

  /** The length of the run for the {@link CrowdLimit}, and the speed that follows from it. */
  private final long batches;

  private double leastSpeed;
  private double reviewedAt;

  /** The trusted workers' rates in ascending order, and the sum of the rates from each one on. */
  private double[] rates = {};

  private double[] sums = {0};

  SlowWorkers(ServerPlan plan, KnownWorkers workers, Criterion criterion) {
    this.workers = workers;
    this.schedule = plan.localSteps();
    this.samples = plan.batch().samples();
    this.criterion = criterion;
    this.batches = plan.favoursTheFast() ? plan.budget() : Long.MAX_VALUE;
    this.enabled = criterion != Criterion.NOBODY && !schedule.usesAll();
  }

  /** Whether the run can do without the worker's steps. Nobody else has a worker's own data. */
  boolean mayWait(KnownWorker worker) {
    return enabled && !workers.hasOwnData(worker);
  }

  /** Decides anew who is set aside. */
  void review(double now) {
    if (!enabled || workers.all().isEmpty()) {
      return;
    }
    for (KnownWorker w : workers.all()) {
      w.rating.rate = currentRate(w, now);
    }
    sortRates();
    leastPace =
        criterion == Criterion.HOLDS_UP_ROUNDS
            ? CommonRounds.leastPace(rates, samples)
            : fastestRate() / STALEST;
    leastSpeed = CrowdLimit.leastSpeed(rates, samples, batches);
    for (KnownWorker w : workers.all()) {
      judge(w, now);
    }
    reviewedAt = now;
  }

  /** A round that is still out shows how slow a worker is before its push does. */
  private double currentRate(KnownWorker worker, double now) {
    double measured = rate(worker);
    double out = now - worker.round().assignedAt();
    int steps = worker.assignedSteps();
    return !worker.training() || measured * out <= steps ? measured : steps / out;
  }

  private void judge(KnownWorker worker, double now) {
    Rating rating = worker.rating;
    // A single slow step of the others must not end a wait, so their speed is remembered for
    // about one step of this worker.
    double faster = fasterThan(rating.rate);
    double before = rating.othersRate * Math.exp(-(now - reviewedAt) * rating.rate);
    rating.othersRate = faster > 0 && before > faster ? before : faster;
    boolean aside = worker.live() && mayWait(worker) && (isTooSlow(worker) || isSurplus(worker));
    worker.participation.setAside(aside);

    boolean active = worker.participation.active();
    rating.unused &= !active || worker.waiting() || worker.activity() == Voided.OVERTAKEN;
    if (!active) {
      double round =
          worker.training() ? now - worker.round().assignedAt() : worker.timings.roundSeconds(1);
      rating.unused |= (aside && worker.waiting()) || round > NOTABLE_SECONDS;
    }
    rating.unused &= aside || criterion == Criterion.ADDS_LITTLE;
  }

  private boolean isSurplus(KnownWorker worker) {
    return ranked(worker) < leastSpeed
        && CommonRounds.isTelling(1 / worker.rating.rate, worker.roundNumber());
  }

  private static double ranked(KnownWorker worker) {
    return CrowdLimit.ranked(worker.rating.rate, worker.id().slot());
  }

  private boolean isTooSlow(KnownWorker worker) {
    Rating rating = worker.rating;
    if (criterion == Criterion.ADDS_LITTLE) {
      return rating.rate < LEAST_GAIN * rating.othersRate;
    }
    double pace = rating.rate * parts(worker);
    return pace < leastPace && CommonRounds.isTelling(1 / pace, worker.roundNumber());
  }

  /** Into how many parts the worker's batch may be cut. */
  int parts(KnownWorker worker) {
    return worker.timings.cutsBatches()
            && (!worker.timings.speedKnown()
                || CommonRounds.isTelling(worker.timings.secondsPerStep(), worker.roundNumber()))
        ? samples
        : 1;
  }

  private double fastestRate() {
    return rates.length == 0 ? Double.NaN : rates[rates.length - 1];
  }

  /** The rounds per second that all active workers can keep up with; NaN if unknown. */
  double slowestPace() {
    if (criterion == Criterion.NOBODY) {
      return workers.active.slowestSpeed();
    }
    double fastest = workers.active.fastestSpeed();
    double slowest =
        workers.all().stream()
            .filter(w -> w.participation.active() && w.timings.speedKnown())
            .mapToDouble(w -> w.timings.speed() * parts(w))
            .min()
            .orElse(Double.NaN);
    return fastest / CommonRounds.steps(fastest, slowest);
  }

  boolean anyAside() {
    return enabled && workers.any(w -> w.participation.aside());
  }

  /** Records that the worker gets a round, which is its trial if it is set aside. */
  static void getsRound(KnownWorker worker) {
    worker.rating.tried = worker.participation.aside();
  }

  /**
   * Lets a new incarnation, which may be another machine, begin like any new worker if its slot was
   * slow. It might otherwise never get the round that shows its own speed.
   */
  void startsAnew(KnownWorker worker) {
    double step = worker.timings.roundSeconds(1);
    if (workers.any(w -> FASTER * w.timings.roundSeconds(1) < step)) {
      worker.timings.forget();
    }
    worker.rating.tried = false;
  }

  /** See {@link Server#whyUnused}. */
  String whyUnused(KnownWorker worker) {
    if (!worker.rating.unused || !worker.live()) {
      return "";
    }
    double others = worker.rating.othersRate;
    if (worker.training() && !(worker.rating.rate >= rate(worker))) {
      return String.format(
          Locale.ROOT,
          "its round is not back after %.0f s, in which the others have taken %,.0f steps; a faster"
              + " link, a GPU or more free cores would help",
          worker.assignedSteps() / worker.rating.rate,
          others * worker.assignedSteps() / worker.rating.rate);
    }
    if (isSurplus(worker) && !isTooSlow(worker)) {
      return CrowdLimit.REASON;
    }
    if (criterion != Criterion.ADDS_LITTLE && worker.participation.aside()) {
      return CommonRounds.whyTooSlow(worker.rating.rate * parts(worker), leastPace, fastestRate());
    }
    String remedy =
        worker.timings.exchange() > worker.timings.secondsPerStep()
            ? "a faster link would help"
            : "a GPU or more free cores would help";
    return worker.participation.aside()
        ? String.format(
            Locale.ROOT,
            "it would add only %.1f %% to the others' speed (expected at least %.0f %%); %s",
            100 * worker.rating.rate / others,
            100 * LEAST_GAIN,
            remedy)
        : "the others will be done before its next step would arrive; " + remedy;
  }

  private void sortRates() {
    if (rates.length != workers.all().size()) {
      rates = new double[workers.all().size()];
      sums = new double[rates.length + 1];
    }
    int next = 0;
    for (KnownWorker w : workers.all()) {
      boolean proven = w.live() && !w.standing.suspect() && w.timings.speedKnown();
      rates[next++] =
          proven && w.activity() != Voided.OVERTAKEN && w.rating.rate > 0 ? ranked(w) : 0;
    }
    Arrays.sort(rates);
    for (int i = rates.length - 1; i >= 0; i--) {
      sums[i] = sums[i + 1] + rates[i];
    }
  }

  /** The steps per second of the trusted workers that are much faster than that. */
  private double fasterThan(double rate) {
    int first = 0;
    for (int end = rates.length; first < end; ) {
      int middle = (first + end) >>> 1;
      if (rates[middle] > FASTER * rate) {
        end = middle;
      } else {
        first = middle + 1;
      }
    }
    return sums[first];
  }

  /** Steps per second in the rounds that suit the worker's link; NaN if its speed is unknown. */
  private double rate(KnownWorker worker) {
    int steps = usualSteps(worker);
    return steps / worker.timings.roundSeconds(steps, worker.round().overlaps());
  }

  private int usualSteps(KnownWorker worker) {
    double speed = worker.timings.speed();
    return schedule.steps(
        new LocalSteps.Situation(
            speed,
            speed,
            Double.NaN,
            0,
            worker.timings.exchange(),
            () -> new LocalSteps.Share(0, 0.5)));
  }

  /** Whether the worker gets no round now. One slow round may be a cold start or a pause. */
  boolean waits(KnownWorker worker, double now) {
    boolean saysSoItself =
        (criterion != Criterion.ADDS_LITTLE || isSurplus(worker)) && worker.roundNumber() == 0;
    return worker.participation.aside()
        && (worker.rating.tried || saysSoItself)
        && now
            < worker.timings.sentAt()
                + (1 + ROUNDS_BETWEEN_TRIALS) * worker.timings.roundSeconds(usualSteps(worker));
  }

  double reviewedAt() {
    return reviewedAt;
  }

  void restore(ScheduleState saved) {
    reviewedAt = saved.reviewedAt();
  }
}
