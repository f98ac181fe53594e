package org.estafette.algorithm.server;

import java.util.function.IntToDoubleFunction;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.train.TrainOrder;

/**
 * Tells from measured speeds and links who would deliver which steps when, so that workers that
 * share their steps finish together.
 */
final class Deliveries {
  /** Keeps rounding errors from breaking a tie. */
  private static final double TIE = 1e-6;

  private final KnownWorkers workers;

  private final StepBudget budget;

  Deliveries(KnownWorkers workers, StepBudget budget) {
    this.budget = budget;
    this.workers = workers;
  }

  /** When the push of the worker's round should arrive; NaN if its speed is unknown. */
  static double due(KnownWorker worker) {
    return worker.round().assignedAt()
        + worker.timings.roundSeconds(worker.round().work(), worker.round().prefetched())
        + (worker.heldBack.wantsWhole() ? worker.timings.forWholePush() : 0);
  }

  /**
   * When a worker will have pushed all its rounds. One that is overdue may well take as long again.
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
   * The most steps of the wanted work of which the others would deliver none sooner. Of the workers
   * that count, the one that would deliver first always gets a step.
   *
   * @param left batches that nobody has
   * @param prefetched whether they would follow the worker's current round without a wait
   */
  int stepsFor(KnownWorker worker, Work wanted, long left, boolean prefetched, double now) {
    IntToDoubleFunction delivered;
    if (!worker.timings.speedKnown()) {
      // Nothing speaks against it yet. If it turns out to be slow, its round is repeated.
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

  /** The batches that all others could deliver before that time, beyond those that they have. */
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

  /**
   * Whether a third worker that is still busy would deliver the holder's round sooner than the idle
   * one.
   */
  boolean anotherIsSooner(KnownWorker idle, KnownWorker holder, double now) {
    double own = now + idle.timings.roundSeconds(holder.round().work(), false);
    return workers.all().stream()
        .filter(w -> w != holder && !w.waiting() && w.rival() == null && counts(w))
        .anyMatch(
            w -> free(w, now) + w.timings.roundSeconds(holder.round().work(), false) < own - TIE);
  }

  /** Whether steps can be left to this worker. When a void round ends, nobody knows. */
  private static boolean counts(KnownWorker worker) {
    return worker.live()
        && !worker.participation.aside()
        && !worker.standing.suspect()
        && worker.timings.speedKnown()
        && !(worker.activity() instanceof Voided);
  }
}
