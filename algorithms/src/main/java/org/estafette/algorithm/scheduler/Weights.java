package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.FIRST_DELAY;
import static org.estafette.algorithm.scheduler.Constants.FRESH_STEPS;
import static org.estafette.algorithm.scheduler.Constants.LEAST_OUTER_RATE;
import static org.estafette.algorithm.scheduler.Constants.MOST_STEPS;
import static org.estafette.algorithm.scheduler.Constants.RATE_OF_NOISE;
import static org.estafette.algorithm.scheduler.Constants.UNKNOWN_PACE;
import static org.estafette.algorithm.scheduler.Constants.USUAL_STEP_TOKENS;

import java.util.List;
import org.estafette.algorithm.Outline;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.memory.ReadableVector;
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
 *       learning rate. It also leaves room for the momentum of {@link LongRounds}.
 * </ol>
 */
public final class Weights implements Weighting {
  private final Roster roster;
  private final Agreement agreement;
  private final double peakRate;
  private final boolean mayBeLong;
  private LongRounds longRounds = LongRounds.NONE;
  private @Nullable Sketcher sketcher;

  Weights(OptimizerLimits optimizer, Roster roster) {
    this.roster = roster;
    this.peakRate = optimizer.peakRate();
    this.mayBeLong = optimizer.longRounds();
    this.agreement = new Agreement(optimizer.mostWeight());
  }

  /**
   * An update's weight relative to that of the fastest worker. An optimizer like Adam takes a step
   * of the same length on any batch, and the signal in it grows with the root of the batch size. A
   * worker that takes fewer steps has older momentum, and counts less.
   *
   * @param pace the worker's steps during one of the fastest worker's
   * @param share the share of a whole batch that each step has
   */
  static double relative(double pace, double share) {
    double steps = Math.clamp(pace, 1e-3, 1);
    return steps * freshness(steps) * Math.sqrt(share);
  }

  /** The staleness discount, from 0 to 1, for a worker with that speed relative to the fastest. */
  static double freshness(double pace) {
    return Math.min(1, FRESH_STEPS * pace);
  }

  /** Gives the round that a worker has just begun its relative weight. */
  @Override
  public void assigned(ScheduledWorker worker, ScheduledWorkers workers) {
    RoundPlan plan = roster.plan();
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
   * Lowers the weight of a round that is overdue. Doing so before its push arrives leaves more
   * weight to the others, so a worker that hangs does not throttle them. The round's age is the
   * smaller of the elapsed time and the steps applied meanwhile, because time alone would count a
   * pause of the whole run.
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
    double pace = FRESH_STEPS * (round.steps() + worker.earlierSteps()) / age;
    if (Double.isNaN(worker.speed()) && age >= FIRST_DELAY * round.steps()) {
      // The worker has counted as fast only because no speed was known when the run began.
      pace = Math.min(pace, UNKNOWN_PACE);
    }
    if (pace < 1) {
      worker.inFlight().lowerTo(relative(pace, round.share()));
    }
  }

  /**
   * Leaves out unproven workers as the weights do, because the learning rate may grow with this
   * number.
   */
  @Override
  public double batchesOfAll(ScheduledWorker worker, ScheduledWorkers workers) {
    double all = worker.batchesOfAll();
    for (ScheduledWorker other : workers.all()) {
      all -= other != worker && other.active() && isUnproven(other) ? 1 : 0;
    }
    return Math.max(1, all);
  }

  /**
   * Whether the worker has never pushed, and its first round has only a newcomer's small weight.
   */
  private static boolean isUnproven(ScheduledWorker worker) {
    return Double.isNaN(worker.speed())
        && worker.training()
        && worker.inFlight().own() <= relative(UNKNOWN_PACE, 1);
  }

  /** Measures the agreement by a push that a server will apply. */
  @Override
  public void accepted(PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers) {
    int count = workers.count();
    InFlight flight = sender.inFlight();

    if (!flight.known()) {
      flight.set(1, Math.max(1, count), Math.max(1, count));
    }
    agreement.add(push.header().sender().slot(), sketch(push), flight.own(), count);
    int longest = 1;
    boolean late = false;
    for (ScheduledWorker worker : workers.all()) {
      if (worker.active()) {
        longest = Math.max(longest, worker.round().steps());
        late |= worker.round().overlaps();
      }
    }
    // A lone worker must train exactly like a plain training loop.
    longRounds =
        mayBeLong && count > 1 ? LongRounds.of(roster.plan(), longest, late) : LongRounds.NONE;
  }

  private byte[] sketch(PseudoGradient push) {
    Outline outline = push.outline();
    if (outline != null) {
      return outline.sketch();
    }
    ReadableVector delta = push.delta().values();
    if (sketcher == null) {
      sketcher = new Sketcher(delta.length());
    }
    return sketcher.of(delta);
  }

  @Override
  public void sketched(PeerId worker, byte[] sketch, double weight) {
    agreement.add(worker.slot(), sketch, weight, roster.plan().workers());
  }

  @Override
  public double weigh(
      PseudoGradient push, ScheduledWorker sender, ScheduledWorkers workers, double now) {
    RoundPlan plan = roster.plan();
    RoundReport report = push.report();
    Round round = sender.round();
    discountIfLate(sender, workers, plan, now);
    int longest = 1;
    double squares = 0;
    leaveRoomForMajority(sender, workers);
    for (ScheduledWorker worker : workers.all()) {
      if (worker.active()) {
        longest = Math.max(longest, worker.round().steps());
        squares += worker.inFlight().own() * worker.inFlight().own();
      }
    }
    InFlight flight = sender.inFlight();
    double tokensOfStep = report.tokens() / (report.steps() * round.share());
    double agreed = agreement.weight(flight.own(), flight.sum(), flight.squares());
    return Math.max(Math.min(agreed, flight.room), majority(sender, workers))
        * outerRate(squares * tokensOfStep, longest * plan.fragments(), plan);
  }

  /**
   * If a long round will get its {@link #majority}, the other rounds in flight divide the rest by
   * their steps, so that all weights together keep their bound.
   */
  private static void leaveRoomForMajority(ScheduledWorker sender, ScheduledWorkers workers) {
    ScheduledWorker longest = sender;
    double steps = 0;
    for (ScheduledWorker worker : workers.all()) {
      if (worker == sender || worker.training()) {
        steps += worker.round().steps();
        longest = worker.round().steps() > longest.round().steps() ? worker : longest;
      }
    }
    double share = majority(longest, workers);
    double rest = (1 - share) / (steps - longest.round().steps());
    for (ScheduledWorker worker : workers.all()) {
      if ((share == 0 || worker != longest) && (worker == sender || worker.training())) {
        InFlight flight = worker.inFlight();
        // An applied weight cannot be taken back, so this round must not gain a majority later,
        // when other rounds end unfinished.
        flight.outweighed = true;
        if (share > 0) {
          flight.room = Math.min(flight.room, rest * worker.round().steps());
        }
      }
    }
  }

  /**
   * A long round's share of all steps that were taken or begun meanwhile, if it has over twice as
   * many as all others; otherwise 0. Without this floor on its weight, it would leave room for
   * workers that came only for a step or two.
   */
  private static double majority(ScheduledWorker sender, ScheduledWorkers workers) {
    Round round = sender.round();
    double others = workers.stepsDone() - round.doneBefore();
    for (ScheduledWorker worker : workers.all()) {
      others += worker != sender && worker.training() ? worker.round().steps() : 0;
    }
    double share = round.work().batches() / (round.work().batches() + others);
    boolean eligible = !sender.suspect() && !sender.inFlight().outweighed;
    return round.steps() > MOST_STEPS && share > 2 / 3.0 && eligible ? share : 0;
  }

  @Override
  public double[] weigh(List<Contribution> round) {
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
    double rate =
        outerRate(squares * tokens / batches, most * roster.plan().fragments(), roster.plan());
    for (int j = 0; j < weights.length; j++) {
      weights[j] = rate * agreement.weight(weights[j], sum, squares);
    }
    return weights;
  }

  /**
   * How far all workers together should move the model, where one worker's round is 1. Small
   * batches, and short rounds in a long run, give mostly noise, which a lower rate averages out. A
   * lone worker gets 1, and so trains like a plain training loop.
   *
   * @param stepTokens the tokens of all workers during a step of the fastest, each weighted as its
   *     update is
   * @param steps of the fastest worker between two exchanges of a parameter
   */
  private double outerRate(double stepTokens, int steps, RoundPlan plan) {
    if (plan.workers() <= 1) {
      return 1;
    }
    // The best rate grows with the root of the batch, and then levels off (arXiv 1812.06162).
    double ofNoise = RATE_OF_NOISE * steps * Math.sqrt(stepTokens / plan.runSteps()) / peakRate;
    double byLength = ofNoise / Math.hypot(1, ofNoise);
    // The steps of a long round have already undone part of each other's noise.
    double rate = Math.min(byLength, Math.sqrt(stepTokens * Math.sqrt(steps) / USUAL_STEP_TOKENS));
    return longRounds.rate() * (rate > 0 ? Math.max(rate, LEAST_OUTER_RATE) : 1);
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
  public LongRounds longRounds() {
    return longRounds;
  }

  /** The agreement that has been measured, from 1/64 to 1. */
  public double agreement() {
    return agreement.value();
  }

  @Override
  public State state(ScheduledWorkers workers) {
    List<List<Double>> flights =
        workers.all().stream().map(ScheduledWorker::inFlight).map(InFlight::state).toList();
    return new State(agreement.state(), flights);
  }

  @Override
  public void restore(State saved, ScheduledWorkers workers) {
    agreement.restore(saved.agreement());

    int next = 0;
    for (ScheduledWorker worker : workers.all()) {
      worker.inFlight().restore(saved.claims().get(next++));
    }
  }
}
