package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.BRIEF_STEP;
import static org.estafette.algorithm.scheduler.Constants.CHANCE;
import static org.estafette.algorithm.scheduler.Constants.COST_OF_LENGTH;
import static org.estafette.algorithm.scheduler.Constants.CRITICAL_CROWD;
import static org.estafette.algorithm.scheduler.Constants.FEWEST_ROUNDS;
import static org.estafette.algorithm.scheduler.Constants.INERTIA;
import static org.estafette.algorithm.scheduler.Constants.MOST_STEPS;
import static org.estafette.algorithm.scheduler.Constants.MOST_STEPS_FOR_ALL;
import static org.estafette.algorithm.scheduler.Constants.SLACK;
import static org.estafette.algorithm.scheduler.Constants.WORTH_IF_LATE;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.algorithm.pace.LocalSteps;
import org.jspecify.annotations.Nullable;

/**
 * Chooses how long a common round lasts. A longer round wastes less time on rounding and exchanges,
 * and has room for slower workers. In a shorter round, each sample teaches more. This class rates a
 * few lengths, and takes the one with which the run learns fastest.
 */
final class RoundLength {
  /** The parts of a step for which the fastest worker may idle, so that slower ones fit in. */
  private static final double[] SLACKS = {0, SLACK / 2, SLACK};

  /** A length, and how fast the run learns with it. */
  private record Candidate(int steps, double seconds, double worth) {}

  private final Timing timing;
  private final LocalSteps schedule;

  RoundLength(Timing timing, LocalSteps schedule) {
    this.timing = timing;
    this.schedule = schedule;
  }

  /** The plan that follows {@code before}, for a run of so many batches. */
  RoundPlan plan(List<Pace> all, long batches, RoundPlan before) {
    RoundPlan free = RoundPlan.free(all, batches);
    List<Pace> paces =
        all.stream()
            .filter(pace ->
                pace.known()
                    && !(timing == Timing.SYNCHRONOUS
                        ? pace.mayWait() && free.isTooFar(pace)
                        : free.waits(pace)))
            .toList();
    Pace fastest = paces.stream().min(Comparator.comparingDouble(Pace::step)).orElse(null);
    if (fastest == null
        || timing == Timing.FREE
        || (timing == Timing.DEADLINE
            && (paces.size() == 1
                || !(fastest.punctual() || paces.stream().anyMatch(Pace::direct))))) {
      return free;
    }
    if (timing == Timing.SYNCHRONOUS
        && paces.size() == 1
        && all.size() > 1
        && fastest.exchange() > BRIEF_STEP) {
      return aloneForNow(free, fastest);
    }
    Candidate best = new Candidate(0, 0, 0);
    for (int steps : stepsToTry(paces, fastest, free.runSteps())) {
      for (double slack : SLACKS) {
        Candidate tried = rate(paces, fastest, steps, slack);
        double worth = tried.worth() * (steps == before.steps() ? INERTIA : 1);
        if (worth > best.worth()) {
          best = new Candidate(steps, tried.seconds(), worth);
        }
      }
    }
    return free.withRound(timing, best.steps(), best.seconds(), tolerated(paces, fastest));
  }

  /** Long rounds for the only worker that is not waiting, since it has nobody to merge with. */
  private RoundPlan aloneForNow(RoundPlan free, Pace worker) {
    int usual =
        Math.max(stepsForLink(worker, worker), stepsToHide(worker, worker, free.runSteps()));

    int steps =
        Math.max(usual, (int) Math.min(MOST_STEPS_FOR_ALL, free.runSteps() / FEWEST_ROUNDS));
    return free.withRound(
        timing, steps, worker.roundSeconds(Work.whole(steps)), tolerated(List.of(worker), worker));
  }

  /**
   * The longest round, in seconds, with which a worker still takes part. Among many equal workers
   * the fastest is only the luckiest, so the limit follows the median of those that resemble it.
   */
  private static double tolerated(List<Pace> paces, Pace fastest) {
    double[] alike =
        paces.stream()
            .mapToDouble(Pace::step)
            .filter(step -> step <= CHANCE * CHANCE * fastest.step())
            .sorted()
            .toArray();
    return CHANCE * alike[(alike.length - 1) / 2] + fastest.exchange();
  }

  /** The fewest steps of the fastest worker that justify waiting for this worker's exchange. */
  private int stepsForLink(Pace pace, Pace fastest) {
    double speed = 1 / fastest.step();
    return schedule.steps(
        new LocalSteps.Situation(
            speed, speed, speed, 0, pace.exchange(), () -> LocalSteps.Share.WHOLE));
  }

  private static int stepsToHide(Pace pace, Pace fastest, double runSteps) {
    // Workers must merge a few times in a run, even if they then have to wait.
    double steps = Math.min(pace.hidden() / fastest.step(), runSteps / FEWEST_ROUNDS);
    return (int) Math.ceil(steps - SLACK);
  }

  private static int stepsToFit(Pace pace, Pace fastest) {
    return (int)
        Math.ceil(
            (pace.roundSeconds(pace.smallest()) - fastest.exchange()) / fastest.step() - SLACK);
  }

  private Set<Integer> stepsToTry(List<Pace> paces, Pace fastest, double runSteps) {
    int ofLink = Math.max(stepsForLink(fastest, fastest), stepsToHide(fastest, fastest, runSteps));
    // A direct exchange begins when a round ends, so at least one of its members must fit in.
    int ofDirect =
        paces.stream().filter(Pace::direct).mapToInt(p -> stepsToFit(p, fastest)).min().orElse(0);
    int fewest = Math.max(ofLink, ofDirect);
    Set<Integer> steps = new TreeSet<>(List.of(fewest));
    for (long more = fewest + 1L; more <= Math.min(MOST_STEPS, runSteps / FEWEST_ROUNDS); more++) {
      steps.add((int) more);
    }
    for (Pace pace : paces) {
      steps.add(Math.max(fewest, stepsToHide(pace, fastest, runSteps)));
    }
    if (timing == Timing.SYNCHRONOUS) {
      Pace farthest = Collections.max(paces, Comparator.comparingDouble(Pace::exchange));
      steps.add(Math.max(fewest, stepsForLink(farthest, fastest)));
      double needed =
          paces.stream()
              .filter(pace -> !pace.mayWait())
              .mapToDouble(pace -> pace.seconds(pace.smallest()) / fastest.step())
              .max()
              .orElse(0);
      steps.add(Math.max(fewest, (int) Math.min(needed + 1 - SLACK, MOST_STEPS_FOR_ALL)));
    }
    return steps;
  }

  private Candidate rate(List<Pace> paces, Pace fastest, int steps, double slack) {
    double limit =
        Math.max((steps + slack) * fastest.step() + fastest.exchange(), fastest.hidden());
    double seconds = 0;
    double inRound = 0;
    double outside = 0;
    for (Pace pace : paces) {
      double freshness = Weights.freshness(fastest.step() / pace.seconds(pace.smallest()));
      Work work = timing == Timing.DEADLINE ? sharedWork(pace, limit) : workOrWait(pace, limit);
      if (work != null) {
        seconds = Math.max(seconds, pace.roundSeconds(work));
        inRound += freshness * work.batches();
      } else if (timing == Timing.DEADLINE) {
        outside += freshness * WORTH_IF_LATE / pace.step();
      }
    }
    double training = seconds - fastest.exchange();
    double length = Math.max(1, training / fastest.step());
    double effective = (inRound / training + outside) * fastest.step();
    // Further workers have diminishing returns, but time in which all wait is lost in full.
    double gain = effective / Math.hypot(1, effective / CRITICAL_CROWD) * training / seconds;
    return new Candidate(steps, seconds, gain * Math.pow(length, -COST_OF_LENGTH));
  }

  /**
   * A worker's work in a synchronous round; null if it would wait. A worker that must take part
   * holds up the round instead.
   */
  private static @Nullable Work workOrWait(Pace pace, double seconds) {
    Work work = pace.fit(seconds - pace.exchange());
    if (pace.mayWait()) {
      return hides(pace, seconds) ? work : null;
    }
    return work != null ? work : pace.smallest();
  }

  private static boolean hides(Pace pace, double seconds) {
    return pace.hidden() <= seconds * RoundPlan.TIE;
  }

  /** A worker's work in a round with a deadline; null if rounds of its own are worth more. */
  static @Nullable Work sharedWork(Pace pace, double seconds) {
    Work work =
        (pace.punctual() || pace.direct()) && hides(pace, seconds)
            ? pace.fit(seconds - pace.exchange())
            : null;
    return work != null && work.batches() * pace.step() >= WORTH_IF_LATE * seconds ? work : null;
  }
}
