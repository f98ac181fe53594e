package org.estafette.algorithm.guard;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.memory.ReadableVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Detects workers whose accepted pushes differ from the others'. It only reports them and does not
 * affect training.
 *
 * <p>A worker is marked if it alone opposes the others while they agree with each other ({@link
 * DirectionHistory}), or if its norms are far from the others' ({@link NormHistory}). Four
 * consecutive pushes set or clear the mark.
 *
 * <p>Directions need at least three workers: if two disagree, either may be wrong. Several workers
 * that deviate in the same direction are not marked for it, since workers with different data look
 * the same.
 *
 * <p>The thresholds come from the measurements in the package documentation.
 */
public final class Outliers {
  /** A worker opposes the others if its cosine is significantly below this. */
  private static final double AGAINST = -0.2;

  /** It no longer opposes them once its cosine is above this. */
  private static final double NOT_AGAINST = -0.05;

  /** The others agree if their mean pairwise cosine is significantly above this. */
  private static final double AGREED = 0.05;

  /** A worker follows the others if its cosine is significantly above this. */
  private static final double ALONG = 0.1;

  /** Standard errors needed for significance: in few dimensions, directions align by chance. */
  static final double STANDARD_ERRORS = 2;

  /** Multiples of the typical norm at which a push starts and stops counting as oversized. */
  static final double LONG = 5;

  private static final double NOT_LONG = 2.5;

  /**
   * The multiples at which a push starts and stops counting as too small to learn from its data.
   */
  private static final double SHORT = 1e-3;

  private static final double NOT_SHORT = 2e-3;

  private static final int CONSECUTIVE_PUSHES = 4;

  private final DirectionHistory directions;

  /** By slot; null if nothing is known about the worker. */
  private @Nullable Worker[] workers = new Worker[8];

  /** Number of live workers that have pushed. */
  private int present;

  /** The number of live workers whose newest push had an unusual norm. */
  private int oddNow;

  private static final class Worker {
    final Hysteresis direction;
    final Hysteresis length;
    boolean present;
    boolean isOdd;

    Worker(boolean against, boolean tooLong) {
      direction = new Hysteresis(CONSECUTIVE_PUSHES, against);
      length = new Hysteresis(CONSECUTIVE_PUSHES, tooLong);
    }

    boolean marked() {
      return direction.on() || length.on();
    }
  }

  /**
   * A mark was set or cleared, or its reason changed.
   *
   * @param marked whether the worker is marked now
   * @param reason the observed and the expected values
   */
  public record Finding(boolean marked, String reason) {}

  public Outliers(long length, long seed) {
    directions = new DirectionHistory(length, seed);
  }

  /**
   * A push was accepted.
   *
   * @param delta must be finite
   * @param ratio its norm divided by that of the others' pushes; NaN if that is not known
   * @return null if nothing has changed
   */
  public @Nullable Finding accepted(int slot, ReadableVector delta, double ratio) {
    Worker worker = find(slot);
    if (worker == null) {
      worker = put(slot, new Worker(false, false));
    }
    if (!worker.present) {
      worker.present = true;
      present++;
    }
    oddNow(worker, ratio > LONG || (ratio > 0 && ratio < SHORT));
    boolean changed = directions.add(slot, delta) && direction(slot, worker);
    changed |= length(worker, ratio);
    return changed ? finding(worker, ratio) : null;
  }

  private @Nullable Worker find(int slot) {
    return slot < workers.length ? workers[slot] : null;
  }

  private Worker put(int slot, Worker worker) {
    if (slot >= workers.length) {
      workers = Arrays.copyOf(workers, Math.max(slot + 1, 2 * workers.length));
    }
    workers[slot] = worker;
    return worker;
  }

  private boolean direction(int slot, Worker worker) {
    double cosine = directions.cosine();
    double error = STANDARD_ERRORS * directions.error();
    boolean against = othersAgree(directions) && cosine < AGAINST - error;
    boolean with = cosine > NOT_AGAINST;
    if (against || worker.direction.on() && !with) {
      boolean alone = directions.nearest(slot) < ALONG + error;
      against &= alone;
      with = !alone;
    }
    return worker.direction.next(against, with);
  }

  /** Whether the workers besides the last sender have a direction in common. */
  static boolean othersAgree(DirectionHistory directions) {
    double error = STANDARD_ERRORS * directions.error();
    return directions.agreement() > AGREED + error / Math.sqrt(directions.pairs());
  }

  private boolean length(Worker worker, double ratio) {
    // If half of the workers have unusual norms, the whole run has changed. Only two workers are
    // simply compared with each other.
    boolean apart = present == 2 || 2 * oddNow < present;
    return worker.length.next(worker.isOdd && apart, ratio < NOT_LONG && ratio > NOT_SHORT);
  }

  private void oddNow(Worker worker, boolean now) {
    oddNow += (now ? 1 : 0) - (worker.isOdd ? 1 : 0);
    worker.isOdd = now;
  }

  private Finding finding(Worker worker, double ratio) {
    List<String> seen = new ArrayList<>(2);
    boolean ended = !worker.marked();
    if (worker.direction.on() || ended && !Double.isNaN(directions.cosine())) {
      seen.add(
          Texts.format(
              "cosine %.2f with the sum of the %d others, whose mean pairwise cosine is %.2f"
                  + " (expected above %.2f)",
              directions.cosine(),
              directions.others(),
              directions.agreement(),
              AGAINST - STANDARD_ERRORS * directions.error()));
    }
    if (worker.length.on() || ended && !Double.isNaN(ratio)) {
      seen.add(
          ratio < NOT_SHORT
              ? Texts.format("%.1e times the usual length (expected above %s)", ratio, SHORT)
              : Texts.format("%.1f times the usual length (expected below %.0f)", ratio, LONG));
    }
    return new Finding(!ended, String.join("; ", seen));
  }

  /**
   * Excludes a worker that has left or is quarantined from the comparison. It stays marked until
   * later pushes clear it.
   */
  public void gone(int slot) {
    directions.forget(slot);
    Worker worker = find(slot);
    if (worker == null || !worker.present) {
      return;
    }
    oddNow(worker, false);
    worker.present = false;
    present--;
    if (!worker.marked()) {
      workers[slot] = null;
    }
  }

  public boolean isMarked(int slot) {
    Worker worker = find(slot);
    return worker != null && worker.marked();
  }

  List<GuardState.Outlier> state() {
    List<GuardState.Outlier> marks = new ArrayList<>();
    for (int slot = 0; slot < workers.length; slot++) {
      Worker worker = workers[slot];
      if (worker != null && worker.marked()) {
        marks.add(new GuardState.Outlier(slot, worker.direction.on(), worker.length.on()));
      }
    }
    return marks;
  }

  /** Restores saved marks. Directions are not saved; they are learned again. */
  public void restore(List<GuardState.Outlier> marks) {
    for (int slot = 0; slot < workers.length; slot++) {
      directions.forget(slot);
      workers[slot] = null;
    }
    present = 0;
    oddNow = 0;
    for (GuardState.Outlier m : marks) {
      put(m.slot(), new Worker(m.against(), m.tooLong()));
    }
  }
}
