package org.estafette.algorithm.server;

import java.util.function.IntToDoubleFunction;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.train.TrainOrder;

/**
 * Predicts from measured speeds and links when each worker would deliver further steps, so that the
 * last steps of a run can be divided for all workers to finish together.
 */
record Deliveries(KnownWorkers workers, StepBudget budget) {
  /** Keeps rounding errors from breaking a tie. */
  private static final double TIE = 1e-6;

  /** When the push of the worker's round should arrive; NaN if its speed is unknown. */
  static double due(KnownWorker worker) {
    return worker.round().assignedAt()
        + worker.timings.roundSeconds(worker.round().work(), worker.round().prefetched())
        + (worker.heldBack.wantsWhole() ? worker.timings.forWholePush() : 0);
  }

  /**
   * When the worker will have pushed all its rounds. An overdue push is expected after as much time
   * again as it is late.
   */
  private static double free(KnownWorker worker, double now) {
    double pushed = worker.training() ? now + Math.abs(due(worker) - now) : now;
    TrainOrder overlapped = worker.overlapped();
    return overlapped == null
        ? pushed
        : pushed
            + worker.timings.roundSeconds(new Work(overlapped.steps(), overlapped.share()), true);
  }

  /**
   * The most steps of the wanted work that no other worker would deliver sooner. The worker that
   * would deliver first always gets a step.
   *
   * @param left the unassigned batches
   * @param prefetched whether the steps would follow the worker's current round without a wait
   */
  int stepsFor(KnownWorker worker, Work wanted, long left, boolean prefetched, double now) {
    IntToDoubleFunction delivered;
    if (!worker.timings.speedKnown()) {
      // A worker of unknown speed counts as the fastest. If it is slow, a backup takes over.
      delivered = steps -> now + (steps + worker.assignedSteps()) / workers.active.fastestSpeed();
    } else {
      double begins = free(worker, now) + worker.timings.forWholePush();
      delivered =
          steps -> begins + worker.timings.roundSeconds(wanted.withSteps(steps), prefetched);
    }
    int fit = 0;
    int most = (int) Math.clamp(left / wanted.share(), 0, wanted.steps());
    for (int steps = most; fit < most; steps = (fit + most + 1) >>> 1) {
      if ((steps - 1) * wanted.share()
              + 1
              + othersBefore(delivered.applyAsDouble(steps), worker, now)
          <= left) {
        fit = steps;
      } else {
        most = steps - 1;
      }
    }
    return fit;
  }

  /** The further batches that all other workers could deliver before that time. */
  private double othersBefore(double time, KnownWorker worker, double now) {
    double steps = 0;
    for (KnownWorker other : workers.all()) {
      if (other != worker && counts(other) && budget.samplesFor(other, false) > 0) {
        double seconds =
            time - free(other, now) - other.timings.exchange() - other.timings.forWholePush();
        steps += seconds > 0 ? Math.floor(Math.max(0, seconds * other.timings.speed() - TIE)) : 0;
      }
    }
    return steps;
  }

  /** Whether a third, busy worker would deliver the holder's round sooner than the idle one. */
  boolean anotherIsSooner(KnownWorker idle, KnownWorker holder, double now) {
    double own = now + idle.timings.roundSeconds(holder.round().work(), false);
    return workers.all().stream()
        .filter(w -> w != holder && !w.waiting() && w.rival() == null && counts(w))
        .anyMatch(
            w -> free(w, now) + w.timings.roundSeconds(holder.round().work(), false) < own - TIE);
  }

  /** Whether the worker can be relied on for steps. The end of a voided round is unpredictable. */
  private static boolean counts(KnownWorker worker) {
    return worker.live()
        && !worker.participation.aside()
        && !worker.standing.suspect()
        && worker.timings.speedKnown()
        && !(worker.activity() instanceof Voided);
  }
}
