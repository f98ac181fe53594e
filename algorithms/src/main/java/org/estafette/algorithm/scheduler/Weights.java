package org.estafette.algorithm.scheduler;

import java.util.List;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * The one rule for the weight of an update. It is the product of three factors:
 *
 * <ol>
 *   <li>The update's {@linkplain #relative(double, double) relative weight} follows its samples,
 *       and falls if its steps were slow.
 *   <li>The {@link Agreement} scales all relative weights in flight, so that together they move the
 *       model no farther than one update would.
 *   <li>The {@linkplain #outerRate outer rate} is below 1 if the crowd's batch is too small for the
 *       learning rate.
 * </ol>
 */
final class Weights {
  /** A step is stale if the fastest worker takes more steps meanwhile. */
  static final double FRESH_STEPS = 4;

  /** A first round may be so many times as long as planned, since it begins with a download. */
  private static final double FIRST_DELAY = 2;

  /** Workers that have yet to prove useful must not throttle the others. */
  private static final double UNKNOWN_PACE = 0.125;

  /**
   * Times √(tokens of a round / rounds of the run), this is about the best rate for steps like
   * Adam's. The square roots are those of arXiv 2205.10287; the factor was measured on small GPTs.
   */
  private static final double RATE_OF_NOISE = 0.03;

  /** The smallest step for which the default learning rates are meant. */
  private static final double USUAL_STEP_TOKENS = 256;

  /** In long runs, the best rate of small GPTs falls more slowly than those roots say. */
  private static final double LEAST_OUTER_RATE = 1 / 3.0;

  final Agreement agreement;
  final LongRoundMomentum momentum = new LongRoundMomentum();

  private final double peakRate;
  private @Nullable Sketcher sketcher;

  Weights(OptimizerLimits optimizer) {
    this.peakRate = optimizer.peakRate();
    this.agreement = new Agreement(optimizer.mostWeight());
  }

  /**
   * An update's weight relative to that of the fastest worker. An optimizer like Adam takes a step
   * of the same length on any batch, whose signal grows with the root of its samples. A worker that
   * takes fewer steps has older momentum, and counts less.
   *
   * @param pace the worker's steps during one of the fastest worker's
   * @param share of a whole batch that each of them has
   */
  static double relative(double pace, double share) {
    double steps = Math.clamp(pace, 1e-3, 1);
    return steps * freshness(steps) * Math.sqrt(share);
  }

  /** What a sample is worth in steps of that pace, from 0 to 1. */
  static double freshness(double pace) {
    return Math.min(1, FRESH_STEPS * pace);
  }

  /** Gives the round that a worker has just begun its relative weight. */
  static void assigned(ScheduledWorker worker, ScheduledWorkers workers, RoundPlan plan) {
    for (ScheduledWorker other : workers.all()) {
      if (other.training() && other != worker) {
        discountIfLate(other, workers, plan, worker.round().assignedAt());
      }
    }
    double share = worker.round().share();
    double pace = worker.speed() / share / (workers.fastestSpeed() / plan.share());
    if (worker.suspect()) {
      pace = UNKNOWN_PACE;
    } else if (worker.ownData() || Double.isNaN(workers.fastestSpeed())) {
      pace = 1; // Data that nobody else has must not be forgotten because its worker is slow.
    }
    InFlight.begin(worker, relative(Double.isNaN(pace) ? UNKNOWN_PACE : pace, share), workers);
  }

  /**
   * A round that is still out cannot have a higher pace than its age allows. Lowering its weight at
   * once leaves the others more, so a worker that hangs does not throttle them. The age is the
   * smaller of two measures, because time alone would count a pause of the whole run.
   */
  private static void discountIfLate(
      ScheduledWorker worker, ScheduledWorkers workers, RoundPlan plan, double now) {
    Round round = worker.round();
    double age =
        Math.min(
            (now - round.assignedAt()) * workers.fastestSpeed() / plan.share(),
            workers.stepsDone() - round.doneBefore());
    if (worker.ownData()) {
      return;
    }
    double pace = Scheduler.TOLERATED_DELAY * round.steps() / age;
    if (Double.isNaN(worker.speed()) && age >= FIRST_DELAY * round.steps()) {
      // It was taken for as fast as any only because nothing was known when the run began.
      pace = Math.min(pace, UNKNOWN_PACE);
    }
    if (pace < 1) {
      worker.inFlight().lowerTo(relative(pace, round.share()));
    }
  }

  /** Whether the worker has never delivered, and the others no longer leave room for it. */
  static boolean isUnproven(ScheduledWorker worker) {
    return Double.isNaN(worker.speed())
        && worker.training()
        && worker.inFlight().own() <= relative(UNKNOWN_PACE, 1);
  }

  /** Measures the agreement by a push that a server will apply. */
  void accepted(PseudoGradient push, ScheduledWorker sender, int count) {
    InFlight flight = sender.inFlight();
    FlatVector delta = push.delta().vector();
    if (sketcher == null) {
      sketcher = new Sketcher(delta.length());
    }
    if (!flight.known()) {
      flight.set(1, Math.max(1, count), Math.max(1, count));
    }
    agreement.add(push.header().sender().slot(), sketcher.of(delta), flight.own(), count);
    // Overlapped updates and fragments are late already, and momentum would make them overshoot.
    LinkPlan link = sender.link().plan();
    boolean late = push.report().headStart() > 0 || (link != null && link.bits() < 1);
    momentum.pushed(late ? 0 : push.report().steps(), flight.own() / flight.sum());
  }

  /** The weight of an asynchronous push. */
  double ofPush(
      RoundReport report,
      ScheduledWorker sender,
      ScheduledWorkers workers,
      RoundPlan plan,
      double now) {
    Round round = sender.round();
    discountIfLate(sender, workers, plan, now);
    int longest = 1;
    double squares = 0;
    for (ScheduledWorker worker : workers.all()) {
      if (worker.active()) {
        longest = Math.max(longest, worker.round().steps());
        squares += worker.inFlight().own() * worker.inFlight().own();
      }
    }
    InFlight flight = sender.inFlight();
    double tokensOfStep = report.tokens() / (report.steps() * round.share());
    return agreement.weight(flight.own(), flight.sum(), flight.squares())
        * outerRate(squares * tokensOfStep, longest, plan);
  }

  /** The weights of the updates of a synchronous round. */
  double[] ofRound(List<Contribution> round, RoundPlan plan) {
    int most = round.stream().mapToInt(part -> part.work().steps()).max().orElseThrow();
    double[] weights = new double[round.size()];
    double sum = 0;
    double squares = 0;
    double tokens = 0;
    double batches = 0;
    for (int j = 0; j < weights.length; j++) {
      Contribution part = round.get(j);
      Work work = part.work();
      weights[j] = relative(part.ownData() ? 1 : (double) work.steps() / most, work.share());
      sum += weights[j];
      squares += weights[j] * weights[j];
      tokens += part.tokens();
      batches += work.batches();
    }
    double rate = outerRate(squares * tokens / batches, most, plan);
    for (int j = 0; j < weights.length; j++) {
      weights[j] = rate * agreement.weight(weights[j], sum, squares);
    }
    return weights;
  }

  /**
   * How far the crowd should move, where one worker's round is 1. Small steps, and short rounds in
   * a long run, are mostly noise, which shorter steps average out. A worker that is alone in its
   * run trains as it would without us.
   *
   * @param stepTokens of all workers during a step of the fastest, each weighed as its update is
   * @param steps of the fastest worker in a round
   */
  private double outerRate(double stepTokens, int steps, RoundPlan plan) {
    if (plan.machines() <= 1) {
      return 1;
    }
    // The best rate grows with the root of the batch, and then levels off (arXiv 1812.06162).
    double ofNoise = RATE_OF_NOISE * steps * Math.sqrt(stepTokens / plan.runSteps()) / peakRate;
    double byLength = ofNoise / Math.hypot(1, ofNoise);
    // The steps of a long round have already undone part of each other's noise.
    double rate = Math.min(byLength, Math.sqrt(stepTokens * Math.sqrt(steps) / USUAL_STEP_TOKENS));
    return momentum.rate() * (rate > 0 ? Math.max(rate, LEAST_OUTER_RATE) : 1);
  }
}
