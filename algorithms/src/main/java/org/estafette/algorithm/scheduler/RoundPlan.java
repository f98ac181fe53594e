package org.estafette.algorithm.scheduler;

import java.util.List;
import java.util.Locale;

/**
 * The round that machines share, and who is too slow for the run.
 *
 * @param steps that the fastest machine takes in it
 * @param seconds from its start until the last update has arrived; 0 if no round is shared
 * @param fastestStep the seconds of the fastest machine's step; NaN if no speed is known
 * @param limit a machine whose smallest work takes more seconds than this waits
 * @param runSteps that the fastest machine takes in the whole run
 * @param machines in the run, including those that wait
 * @param share of a batch that the fastest machine takes in a step
 */
public record RoundPlan(
    Timing timing,
    int steps,
    double seconds,
    double fastestStep,
    double limit,
    double runSteps,
    int machines,
    double share) {

  /** The plan of a run that knows no machine, or lets all of them train as they please. */
  public static final RoundPlan NONE =
      new RoundPlan(Timing.FREE, 0, 0, Double.NaN, Double.POSITIVE_INFINITY, Double.NaN, 0, 1);

  /** A step that outlasts more of the fastest machine's teaches next to nothing. */
  private static final double MOST_LATE_STEPS = 10;

  /** Even a slow machine should see so many models in a run, or it only uses up samples. */
  static final double FEWEST_ROUNDS = 8;

  /** Keeps rounding errors from deciding who waits. */
  private static final double TIE = 1 + 1e-6;

  /** The plan in which every machine takes rounds of its own, for a run of so many batches. */
  public static RoundPlan free(List<Pace> paces, long batches) {
    double fastest = Double.NaN;
    double speeds = 0;
    for (Pace pace : paces) {
      if (pace.known()) {
        fastest = fastest <= pace.step() ? fastest : pace.step();
        speeds += 1 / pace.step();
      }
    }
    double runSteps = batches / (speeds * fastest);
    double late = Math.clamp(runSteps / FEWEST_ROUNDS, Weights.FRESH_STEPS, MOST_LATE_STEPS);
    return new RoundPlan(Timing.FREE, 0, 0, fastest, late * fastest, runSteps, paces.size(), 1);
  }

  /** This plan with a common round. */
  RoundPlan withRound(Timing other, int ofFastest, double length) {
    double most = other == Timing.SYNCHRONOUS ? length : limit;
    return new RoundPlan(other, ofFastest, length, fastestStep, most, runSteps, machines, share);
  }

  /** This plan with a limit that does not depend on the length of the run. */
  public RoundPlan withFixedLimit(double most) {
    return new RoundPlan(timing, steps, seconds, fastestStep, most, Double.NaN, machines, share);
  }

  RoundPlan withShare(double other) {
    return new RoundPlan(timing, steps, seconds, fastestStep, limit, runSteps, machines, other);
  }

  /** Whether machines share a round. */
  public boolean common() {
    return seconds > 0;
  }

  /** Whether the machine is meant to take part in the common round. */
  public boolean includes(Pace pace) {
    return common()
        && pace.known()
        && (timing == Timing.SYNCHRONOUS
            || RoundLength.sharedWork(pace.withBatch(share), seconds) != null);
  }

  /** Whether even the machine's smallest work would do the run more harm than good. */
  public boolean waits(Pace pace) {
    return pace.mayWait() && shortest(pace) > TIE * limit;
  }

  /** Tells a machine that {@link #waits} why it does, and what would help. */
  public String whyWaits(Pace pace) {
    double late = shortest(pace) / fastestStep;
    return String.format(
        Locale.ROOT,
        "its step takes %.1f times as long as the fastest worker's (expected at most %.1f), which"
            + " would slow down the others' learning; %s%s would help",
        late,
        limit / fastestStep,
        runSteps < FEWEST_ROUNDS * late && late <= MOST_LATE_STEPS ? "a longer run or " : "",
        shortest(pace) > 2 * pace.seconds(pace.smallest())
            ? "a faster link"
            : "a GPU or more free cores");
  }

  /** A machine with rounds of its own makes them long enough for its link. */
  private double shortest(Pace pace) {
    return pace.seconds(pace.smallest()) + (timing == Timing.SYNCHRONOUS ? pace.exchange() : 0);
  }
}
