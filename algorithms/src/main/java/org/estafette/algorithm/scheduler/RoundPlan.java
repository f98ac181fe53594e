package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.CHANCE;
import static org.estafette.algorithm.scheduler.Constants.FEWEST_EXCHANGES;
import static org.estafette.algorithm.scheduler.Constants.FEWEST_ROUNDS;
import static org.estafette.algorithm.scheduler.Constants.FRESH_STEPS;
import static org.estafette.algorithm.scheduler.Constants.MOST_STEPS;

import java.util.List;

/**
 * The length of the common round, and the limits beyond which a worker is too slow for the run.
 *
 * @param steps the steps that the fastest worker takes in the round
 * @param seconds from its start until the last update has arrived; 0 if no round is shared
 * @param fastestStep the seconds of the fastest worker's step; NaN if no speed is known
 * @param limit a worker whose smallest work takes more seconds than this waits
 * @param runSteps the steps that the fastest worker takes in the whole run
 * @param workers of the run, including those that wait
 * @param share of a batch that the fastest worker takes in a step
 * @param longestExchange a worker whose exchange takes more seconds than this waits; 0 for no limit
 * @param fragments the number of fragments that most workers send in turn, if the run takes {@link
 *     LongRounds}; otherwise 1
 */
public record RoundPlan(
    Timing timing,
    int steps,
    double seconds,
    double fastestStep,
    double limit,
    double runSteps,
    int workers,
    double share,
    double longestExchange,
    int fragments) {

  /** The plan of a run that knows no worker, or lets all of them train as they please. */
  public static final RoundPlan NONE =
      new RoundPlan(
          Timing.FREE, 0, 0, Double.NaN, Double.POSITIVE_INFINITY, Double.NaN, 0, 1, 0, 1);

  /** Keeps rounding errors from deciding who waits. */
  static final double TIE = 1 + 1e-6;

  /** The plan in which every worker takes rounds of its own, for a run of so many batches. */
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
    double late = Math.clamp(runSteps / FEWEST_ROUNDS, FRESH_STEPS, MOST_STEPS);
    double exchange = longestExchange(paces, fastest, runSteps);
    return new RoundPlan(
        Timing.FREE, 0, 0, fastest, late * fastest, runSteps, paces.size(), 1, exchange, 1);
  }

  /**
   * The limit on an exchange. The fastest worker never waits, so any link that is about as good as
   * its own will do.
   */
  private static double longestExchange(List<Pace> paces, double fastestStep, double runSteps) {
    double own =
        paces.stream()
            .filter(pace -> pace.step() <= TIE * fastestStep)
            .mapToDouble(Pace::link)
            .min()
            .orElse(Double.NaN);
    double ofRun = fastestStep * Math.max(FRESH_STEPS, runSteps / FEWEST_EXCHANGES);
    double most = Math.max(CHANCE * CHANCE * own, ofRun);
    return most > 0 ? most : 0;
  }

  /**
   * This plan with a common round.
   *
   * @param tolerated seconds up to which a worker takes part although it holds up the round
   */
  RoundPlan withRound(Timing other, int ofFastest, double length, double tolerated) {
    double most = other == Timing.SYNCHRONOUS ? Math.max(length, tolerated) : limit;
    return new RoundPlan(
        other,
        ofFastest,
        length,
        fastestStep,
        most,
        runSteps,
        workers,
        share,
        longestExchange,
        fragments);
  }

  /** This plan with a limit that does not depend on the length of the run. */
  public RoundPlan withFixedLimit(double most) {
    return new RoundPlan(
        timing, steps, seconds, fastestStep, most, Double.NaN, workers, share, 0, fragments);
  }

  /** This plan with the share of a batch and the fragments that the roster has chosen. */
  RoundPlan with(double ofBatch, int inTurn) {
    return new RoundPlan(
        timing,
        steps,
        seconds,
        fastestStep,
        limit,
        runSteps,
        workers,
        ofBatch,
        longestExchange,
        inTurn);
  }

  /** Whether workers share a round. */
  public boolean common() {
    return seconds > 0;
  }

  /** Whether the worker is meant to take part in the common round. */
  public boolean includes(Pace pace) {
    return common()
        && pace.known()
        && (timing == Timing.SYNCHRONOUS
            || RoundLength.sharedWork(pace.withBatch(share), seconds) != null);
  }

  /** Whether even the worker's smallest work would do the run more harm than good. */
  public boolean waits(Pace pace) {
    return pace.mayWait() && (shortest(pace) > TIE * limit || isTooFar(pace));
  }

  /** Whether the worker's exchanges take so long that its updates would come too late. */
  boolean isTooFar(Pace pace) {
    return longestExchange > 0 && pace.link() > longestExchange;
  }

  /**
   * The seconds that are compared with the limit. The exchange counts only in synchronous rounds,
   * since a worker with rounds of its own makes them long enough for its link.
   */
  double shortest(Pace pace) {
    Work least = pace.smallest();
    return timing == Timing.SYNCHRONOUS ? pace.roundSeconds(least) : pace.seconds(least);
  }
}
