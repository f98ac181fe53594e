package org.estafette.algorithm.server;

import java.util.Collection;
import org.estafette.algorithm.pace.LocalSteps;

/**
 * Counts the active workers and sums their speeds, for the lengths and weights of rounds. A live
 * worker is active unless it is set aside as too slow, or is expected to take no steps for now.
 */
final class ActiveWorkers {
  final class Entry {
    private final KnownWorker worker;
    private boolean aside;
    private boolean passedOver;
    private boolean active;

    /** The sum of the known speeds, and the number of unknown ones, in lower active slots. */
    private double speedsBefore;

    private int unknownBefore;

    private Entry(KnownWorker worker) {
      this.worker = worker;
    }

    boolean active() {
      return active;
    }

    /** Whether the worker is one of the {@link SlowWorkers}. */
    boolean aside() {
      return aside;
    }

    /** Whether a policy expects no steps from the worker for now. */
    boolean passedOver() {
      return passedOver;
    }

    void setAside(boolean slow) {
      if (aside != slow) {
        aside = slow;
        recount();
      }
    }

    void passOver(boolean absent) {
      if (passedOver != absent) {
        passedOver = absent;
        recount();
      }
    }

    void joined() {
      passedOver = false;
      recount();
    }

    void left() {
      aside = false;
      passedOver = false;
      recount();
    }

    void recount() {
      if (active != (worker.live() && !aside && !passedOver)) {
        active = !active;
        count += active ? 1 : -1;
        summed = false;
        compared = false;
      }
    }

    void speedChanged(double before) {
      summed = false;
      // A full pass is needed only if the fastest or the slowest worker has changed.
      compared &= active && worker.timings.speedKnown() && before != fastest && before != slowest;
      if (compared) {
        include(worker.timings.speed());
      }
    }
  }

  private final Collection<KnownWorker> all;
  private int count;

  // The speeds are read at every assignment. They are summed and compared again only after a
  // relevant change: with ten thousand workers, whose measured speeds all vary in the last bits, a
  // pass each time would take most of a simulation's time.
  private boolean summed;
  private double speeds;
  private int unknown;
  private boolean compared;
  private double fastest = Double.NaN;
  private double slowest = Double.NaN;

  /**
   * @param all a view of the known workers, in the order of their slots
   */
  ActiveWorkers(Collection<KnownWorker> all) {
    this.all = all;
  }

  Entry entryFor(KnownWorker worker) {
    return new Entry(worker);
  }

  void clear() {
    count = 0;
    summed = false;
    compared = false;
  }

  int count() {
    return count;
  }

  /** The fastest active worker's steps per second; NaN if no speed is known. */
  double fastestSpeed() {
    compare();
    return fastest;
  }

  double slowestSpeed() {
    compare();
    return slowest;
  }

  /**
   * The local steps that all workers together take while {@code worker} takes one. A worker of
   * unknown speed counts as equally fast.
   */
  double stepsPerStepOf(KnownWorker worker) {
    sum();
    double own = worker.timings.speed();
    double steps = Double.isNaN(own) ? count : speeds / own + unknown;
    return Math.max(1, worker.participation.active ? steps : steps + 1);
  }

  /**
   * The fastest worker's share of the total speed, from 1 if it is alone to 1/n if n are equally
   * fast; workers of unknown speed count as equally fast.
   */
  double shareOfFastest() {
    sum();
    double total = (speeds == 0 ? 0 : speeds / fastestSpeed()) + unknown;
    return 1 / Math.max(1, total);
  }

  /** The worker's share of the total speed; workers of unknown speed count as equally fast. */
  LocalSteps.Share shareOf(KnownWorker worker) {
    sum();
    Entry entry = worker.participation;
    double equal = speeds == 0 ? 1 : fastestSpeed();
    double from = entry.speedsBefore + entry.unknownBefore * equal;
    double own = worker.timings.speedKnown() ? worker.timings.speed() : equal;
    double total = speeds + unknown * equal + (entry.active ? 0 : own);
    return new LocalSteps.Share(from / total, Math.min(1, (from + own) / total));
  }

  private void sum() {
    if (summed) {
      return;
    }
    summed = true;
    speeds = 0;
    unknown = 0;
    for (KnownWorker w : all) {
      Entry entry = w.participation;
      entry.speedsBefore = speeds;
      entry.unknownBefore = unknown;
      if (entry.active && w.timings.speedKnown()) {
        speeds += w.timings.speed();
      } else if (entry.active) {
        unknown++;
      }
    }
  }

  private void compare() {
    if (compared) {
      return;
    }
    compared = true;
    fastest = Double.NaN;
    slowest = Double.NaN;
    for (KnownWorker w : all) {
      if (w.participation.active && w.timings.speedKnown()) {
        include(w.timings.speed());
      }
    }
  }

  private void include(double speed) {
    fastest = speed <= fastest ? fastest : speed;
    slowest = speed >= slowest ? slowest : speed;
  }
}
