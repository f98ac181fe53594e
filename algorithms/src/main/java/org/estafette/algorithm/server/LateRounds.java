package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Finds the rounds that hold up the end of a run, and idle workers to repeat them, like the backup
 * tasks of MapReduce. A round is late once it has taken twice as long as it should, and some
 * seconds more. If workers share their steps, a round is also repeated as soon as the idle worker
 * can be seen to be quicker.
 */
final class LateRounds {
  /** Seconds that any round is allowed on top, so that a hiccup wastes no work. */
  static final double PATIENCE = 5;

  /** Measured times vary, so a repetition must promise to be that much quicker. */
  private static final double MARGIN = 1.25;

  private final KnownWorkers knownWorkers;
  private final Deliveries deliveries;
  private final boolean sharesSteps;

  /**
   * @param sharesSteps whether any worker can take the very same steps. Otherwise the late worker
   *     has data of its own, and so gets the time that its speed needs
   */
  LateRounds(KnownWorkers knownWorkers, boolean sharesSteps) {
    this.knownWorkers = knownWorkers;
    this.deliveries = new Deliveries(knownWorkers);
    this.sharesSteps = sharesSteps;
  }

  /**
   * Pairs idle workers, the fastest first, with those that are late.
   *
   * @return when the next round will be late; infinite if there is none, or nobody to repeat it
   */
  double pair(double now, BiConsumer<KnownWorkers.Member, KnownWorkers.Member> idleAndLate) {
    List<KnownWorkers.Member> idle =
        knownWorkers.all().stream()
            .filter(m -> m.live() && m.waiting && !m.guardStatus.suspect())
            .sorted(Comparator.comparingDouble(m -> m.secondsPerStep() + m.overhead))
            .collect(Collectors.toCollection(ArrayList::new));
    Map<Integer, KnownWorkers.Member> bySteps = new HashMap<>();
    double next = Double.POSITIVE_INFINITY;
    for (KnownWorkers.Member holder : knownWorkers.all()) {
      if (idle.isEmpty()) {
        break;
      }
      if (holder.busySteps > 0 && holder.rival == null) {
        KnownWorkers.Member quickest =
            bySteps.computeIfAbsent(holder.busySteps, steps -> quickest(idle, steps));
        double lateAt = lateAt(holder, quickest, now);
        if (lateAt > now) {
          next = Math.min(next, lateAt);
        } else if (sharesSteps && deliveries.anotherIsSooner(quickest, holder, now)) {
          next = Math.min(next, now + PATIENCE); // A round is repeated only once.
        } else {
          idle.remove(quickest);
          bySteps.clear();
          idleAndLate.accept(quickest, holder);
        }
      }
    }
    return idle.isEmpty() ? Double.POSITIVE_INFINITY : next;
  }

  private KnownWorkers.Member quickest(List<KnownWorkers.Member> idle, int steps) {
    return sharesSteps
        ? Collections.min(idle, Comparator.comparingDouble(m -> m.roundSeconds(steps, false)))
        : idle.getFirst();
  }

  private double lateAt(KnownWorkers.Member holder, KnownWorkers.Member idle, double now) {
    double again = MARGIN * idle.roundSeconds(holder.busySteps, false);
    if (sharesSteps && now + again < Deliveries.due(holder)) {
      return now;
    }
    return sharesSteps && !holder.predictable && !Double.isNaN(again)
        ? holder.busySince + again
        : holder.busySince + 2 * expectedSeconds(holder, idle) + PATIENCE;
  }

  /** The time of the holder's round over the idle worker's link. */
  private double expectedSeconds(KnownWorkers.Member holder, KnownWorkers.Member idle) {
    double own = sharesSteps ? idle.secondsPerStep() : holder.secondsPerStep();
    double other = sharesSteps ? holder.secondsPerStep() : idle.secondsPerStep();
    double perStep = Double.isNaN(own) ? other : own;
    return (Double.isNaN(perStep) ? 0 : holder.busySteps * perStep) + Math.max(0, idle.overhead);
  }
}
