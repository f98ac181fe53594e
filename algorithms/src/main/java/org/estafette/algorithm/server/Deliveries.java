package org.estafette.algorithm.server;

import java.util.function.IntToDoubleFunction;

/**
 * Tells from measured speeds and links who would deliver which steps when, so that workers that
 * share their steps finish together.
 */
final class Deliveries {
  /** Keeps rounding errors from breaking a tie. */
  private static final double TIE = 1e-6;

  private final KnownWorkers knownWorkers;

  Deliveries(KnownWorkers knownWorkers) {
    this.knownWorkers = knownWorkers;
  }

  /** When the push of the member's round should arrive; NaN if its speed is unknown. */
  static double due(KnownWorkers.Member member) {
    return member.busySince + member.roundSeconds(member.busySteps, member.prefetched);
  }

  /** When it will have pushed all its rounds. One that is overdue may well take as long again. */
  private static double free(KnownWorkers.Member member, double now) {
    if (member.busySteps == 0 && member.overlapped == null) {
      return now;
    }
    double pushed = member.busySteps == 0 ? now : now + Math.abs(due(member) - now);
    return member.overlapped == null
        ? pushed
        : pushed + member.roundSeconds(member.overlapped.steps(), true);
  }

  /**
   * The most steps, up to {@code wanted}, of which the others would deliver none sooner. Of the
   * workers that count, the one that would deliver first always gets a step.
   *
   * @param left steps that nobody has
   * @param prefetched whether they would follow the member's current round without a wait
   */
  int stepsFor(KnownWorkers.Member member, int wanted, long left, boolean prefetched, double now) {
    IntToDoubleFunction delivered;
    if (Double.isNaN(member.secondsPerStep())) {
      // Nothing speaks against it yet. If it turns out to be slow, its round is repeated.
      delivered = steps -> now + (steps + member.busySteps) / knownWorkers.fastestSpeed();
    } else {
      double begins = free(member, now);
      delivered = steps -> begins + member.roundSeconds(steps, prefetched);
    }
    int fit = 0;
    int most = (int) Math.clamp(left, 0, wanted);
    for (int steps = most; fit < most; steps = (fit + most + 1) >>> 1) {
      if (steps + othersBefore(delivered.applyAsDouble(steps), member, now) <= left) {
        fit = steps;
      } else {
        most = steps - 1;
      }
    }
    return fit;
  }

  /** The steps that all others could deliver before that time, beyond those that they have. */
  private double othersBefore(double time, KnownWorkers.Member member, double now) {
    double steps = 0;
    for (KnownWorkers.Member other : knownWorkers.all()) {
      if (other != member && counts(other)) {
        double seconds = time - free(other, now) - other.exchange;
        steps += seconds > 0 ? Math.floor(Math.max(0, seconds * other.speed() - TIE)) : 0;
      }
    }
    return steps;
  }

  /**
   * Whether a third worker that is still busy would deliver the holder's round sooner than the idle
   * one.
   */
  boolean anotherIsSooner(KnownWorkers.Member idle, KnownWorkers.Member holder, double now) {
    double own = now + idle.roundSeconds(holder.busySteps, false);
    return knownWorkers.all().stream()
        .filter(m -> m != holder && !m.waiting && m.rival == null && counts(m))
        .anyMatch(m -> free(m, now) + m.roundSeconds(holder.busySteps, false) < own - TIE);
  }

  /** Whether steps can be left to this worker. When a void round ends, nobody knows. */
  private static boolean counts(KnownWorkers.Member member) {
    return member.live()
        && !member.aside()
        && !member.guardStatus.suspect()
        && !Double.isNaN(member.secondsPerStep())
        && (member.waiting || !(member.overtaken || member.quarantinedRound));
  }
}
