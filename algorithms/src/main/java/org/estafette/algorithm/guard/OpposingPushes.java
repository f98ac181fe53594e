package org.estafette.algorithm.guard;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.estafette.memory.ReadableVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Finds a worker whose pushes undo the others' in a run with rewards, where a single push is nearly
 * orthogonal to all others.
 *
 * <p>Workers with the same problems estimate the same gradient, so an honest push should not lean
 * against the others' recent direction. A sequential test bets on each push that it does, and
 * starts anew when it has lost its gains (CUSUM). If no bet is favourable, Ville's inequality puts
 * false alarms at least {@link #ODDS} pushes apart on average. Momentum would let one lucky
 * gradient win several bets, so only the part of a push that is orthogonal to the previous one
 * counts.
 *
 * <p>The test starts anew after a resume and when a worker leaves. The only partner of the
 * coordinator also loses weight while the sum of its recent cosines is more than a standard
 * deviation below 0. In five simulations of stories260K with such a partner that flipped its signs,
 * the score ended between 0.85 and 1; an honest partner kept over 0.9 of its weight.
 */
public final class OpposingPushes {
  /** The factor by which the bets must have multiplied their capital. */
  private static final double ODDS = 1e4;

  /** The share of the capital in a bet. It affects the delay, but not the bound on false alarms. */
  private static final double STAKE = 0.7;

  /** What rounding may leave of a push that only repeats the previous one. */
  private static final double ROUNDING = 1e-6;

  /** A worker's weight falls once the bets against it have gained more than this factor. */
  private static final double TOLERATED = 2;

  /** The factor by which earlier cosines fade with each push. */
  private static final double MEMORY = 0.99;

  private final IntPredicate ofCoordinator;
  private final DirectionHistory directions;
  private final double[] push;
  private final double[] others;
  private final Map<Integer, Worker> workers = new HashMap<>();

  private static final class Worker {
    /** The previous push, normalized. */
    final double[] previous;

    /** The running mean of its squared cosines. */
    double meanSquare;

    // The sum of about its last hundred cosines, and the variance that chance would give that sum.
    double sum;
    double variance;

    double capital = 1;

    // These counts begin when the test starts anew.
    int pushes;
    int opposing;

    boolean present;
    boolean outvoted;
    boolean marked;

    Worker(int size) {
      previous = new double[size];
    }

    void bet(double outcome) {
      // The upper limit lets a repaired worker return in bounded time.
      capital = Math.clamp(capital * (1 - STAKE * outcome), 1, ODDS * ODDS);
      pushes++;
      opposing += outcome < 0 ? 1 : 0;
      if (capital == 1) {
        restart();
      }
    }

    void note(double cosine) {
      meanSquare += (cosine * cosine - meanSquare) / DirectionHistory.MIN_PUSHES;
      sum = MEMORY * sum + cosine;
      variance = MEMORY * MEMORY * variance + cosine * cosine;
    }

    /**
     * A factor on the weight that falls quickly once the sum is over a standard deviation below 0.
     */
    double trustByRecord() {
      return sum < 0 ? Math.min(1, Math.exp(1 - sum * sum / variance)) : 1;
    }

    void restart() {
      capital = 1;
      pushes = 0;
      opposing = 0;
      outvoted = false;
    }

    String evidence() {
      return Texts.format(
          "%s of its last %s pushes pointed against the rest of the run (expected at most half)",
          opposing, pushes);
    }
  }

  /**
   * For pushes of {@code length} elements.
   *
   * @param ofCoordinator selects the coordinator's own workers, which are believed where there is
   *     no majority
   */
  public OpposingPushes(long length, long seed, IntPredicate ofCoordinator) {
    this.ofCoordinator = ofCoordinator;
    directions = new DirectionHistory(length, seed);
    push = new double[directions.sample().size()];
    others = new double[push.length];
  }

  /** Tests a finite push, and says why it should be refused; null if it should not. */
  public @Nullable String check(int slot, ReadableVector delta) {
    Worker worker = workers.computeIfAbsent(slot, _ -> new Worker(push.length));
    double norm = directions.sample().read(delta, push);
    if (norm > 0) {
      double repeated = dot(push, worker.previous);
      for (int i = 0; i < push.length; i++) {
        double value = push[i];
        push[i] -= repeated * worker.previous[i];
        worker.previous[i] = value / norm;
      }
      directions.sumOfOthers(slot, others);
      double rest = Math.sqrt(dot(push, push));
      double cosine = dot(push, others) / (rest * Math.sqrt(dot(others, others)));
      if (rest > ROUNDING * norm && Double.isFinite(cosine)) {
        // A cosine counts only in part if it is within the sample's error, or smaller than usual.
        double unit =
            Math.max(Outliers.STANDARD_ERRORS * directions.error(), Math.sqrt(worker.meanSquare));
        worker.bet(Math.clamp(cosine / unit, -1, 1));
        worker.note(cosine);
      }
    }
    return worker.outvoted ? worker.evidence() : null;
  }

  /**
   * Records a checked push as accepted. The worker's later pushes are refused only if the others
   * agree among themselves, or if the only other worker is the coordinator's, since an honest
   * worker also opposes a faulty one.
   *
   * @return a change of the outlier mark, which replaces refusals if there are only two workers;
   *     null for none
   */
  public Outliers.@Nullable Finding accepted(int slot, ReadableVector delta) {
    Worker worker = Objects.requireNonNull(workers.get(slot));
    worker.present = true;
    boolean hasMajority = directions.add(slot, delta);
    if (worker.marked && worker.pushes == 0) {
      worker.marked = false;
      return new Outliers.Finding(false, "its pushes no longer point against the rest of the run");
    }
    if (worker.capital < ODDS) {
      return null;
    }
    if (hasMajority ? Outliers.othersAgree(directions) : opposesCoordinator(slot)) {
      worker.outvoted = true;
      withdraw(slot);
    } else if (!hasMajority && !isBelieved(slot) && !worker.marked && !worker.outvoted) {
      worker.marked = true;
      return new Outliers.Finding(
          true, worker.evidence() + "; of two workers, either may be wrong");
    }
    return null;
  }

  private boolean opposesCoordinator(int slot) {
    return !ofCoordinator.test(slot) && anyPresent(ofCoordinator);
  }

  private boolean isBelieved(int slot) {
    return ofCoordinator.test(slot) && anyPresent(ofCoordinator.negate());
  }

  private boolean anyPresent(IntPredicate slots) {
    return workers.entrySet().stream()
        .anyMatch(e -> e.getValue().present && slots.test(e.getKey()));
  }

  /**
   * The factor on a worker's weight. A model could be ruined before the test is certain, so
   * suspicion lowers it.
   */
  public double trust(int slot) {
    Worker worker = workers.get(slot);
    if (worker == null || isBelieved(slot)) {
      return 1;
    }
    double byBets = Math.min(1, TOLERATED / worker.capital);
    // The bets forgive after two lucky pushes, and a single partner can cancel all that is learned,
    // so its longer record counts too.
    boolean single =
        opposesCoordinator(slot)
            && !anyPresent(other -> other != slot && !ofCoordinator.test(other));
    return single ? Math.min(byBets, worker.trustByRecord()) : byBets;
  }

  /** Stops comparing the others with a worker that has left or is in quarantine. */
  public void gone(int slot) {
    if (workers.containsKey(slot)) {
      withdraw(slot);
    }
  }

  /**
   * Removes a worker from the comparison, and restarts the others' tests, whose evidence may only
   * be that they opposed this worker.
   */
  private void withdraw(int slot) {
    directions.forget(slot);
    Objects.requireNonNull(workers.get(slot)).present = false;
    workers.values().stream().filter(w -> !w.outvoted).forEach(Worker::restart);
  }

  public boolean isMarked(int slot) {
    Worker worker = workers.get(slot);
    return worker != null && worker.marked;
  }

  /** Gives a new start to a worker that may have been repaired. */
  public void forget(int slot) {
    gone(slot);
    Worker worker = workers.get(slot);
    if (worker != null) {
      worker.restart();
      worker.sum = 0;
    }
  }

  private static double dot(double[] a, double[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += a[i] * b[i];
    }
    return sum;
  }
}
