package org.estafette.lab.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.history.History;
import org.estafette.history.HistoryChecker;
import org.estafette.history.HistoryEvent;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Reapplies a history's pushes to the initial parameters with a fresh outer optimizer, and compares
 * the result bit for bit.
 */
public final class Replay {
  private Replay() {}

  /**
   * Replays a history whose vectors were kept. Does not support delay compensation, which alters
   * each push depending on the current parameters.
   *
   * @param initial the run's initial parameters; overwritten with the result
   * @param outer a fresh optimizer with the run's rule
   * @param rounds whether a turn's pushes were averaged before the outer step, as synchronous
   *     rounds do
   * @param actual the parameters of the run
   * @return the violation; null if both are equal
   */
  public static @Nullable Violation compare(
      History history,
      FlatVector initial,
      OuterOptimizer outer,
      boolean rounds,
      FlatVector actual) {
    List<HistoryEvent.Applied> turn = new ArrayList<>();
    for (HistoryEvent.Applied a : HistoryChecker.lineage(history)) {
      if (history.vector(a.name()) == null) {
        return new Violation(
            Guarantee.PARAMETERS_ARE_THE_REPLAY,
            a.at(),
            a.name() + " was applied (expected one whose vector is in the history)");
      }
      if (!turn.isEmpty() && turn.getLast().turn() != a.turn()) {
        apply(history, turn, initial, outer, rounds);
        turn.clear();
      }
      turn.add(a);
    }
    apply(history, turn, initial, outer, rounds);
    for (long i = 0; i < actual.length(); i++) {
      if (Double.doubleToLongBits(initial.get(i)) != Double.doubleToLongBits(actual.get(i))) {
        return new Violation(
            Guarantee.PARAMETERS_ARE_THE_REPLAY,
            Double.NaN,
            "element " + i + " is " + actual.get(i) + " (expected " + initial.get(i) + ")");
      }
    }
    return null;
  }

  private static void apply(
      History history,
      List<HistoryEvent.Applied> turn,
      FlatVector x,
      OuterOptimizer outer,
      boolean rounds) {
    int n = turn.size();
    if (n == 0) {
      return;
    }
    FlatVector[] deltas = new FlatVector[n];
    double[] weights = new double[n];
    for (int j = 0; j < n; j++) {
      deltas[j] = Objects.requireNonNull(history.vector(turn.get(j).name()));
      weights[j] = turn.get(j).weight();
    }
    if (rounds) {
      FlatVector mean = x.precision().zeros(x.length());
      mean.weightedSum(deltas, weights, n);
      outer.apply(x, new FlatVector[] {mean}, new double[] {1}, 1);
    } else {
      outer.apply(x, deltas, weights, n);
    }
  }
}
