package org.estafette.training.record;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.reward.RewardFigures;

/**
 * Chooses the progress points that stand for a long curve. It keeps the first and the last, and of
 * each stretch in between the lowest and the highest, so that neither a spike nor the best
 * validation is lost. Stretches are shorter at the beginning, where a loss moves fastest.
 */
public final class CurveThinning {
  private CurveThinning() {}

  /** At most that many of the points, but no fewer than two, in their order. */
  public static List<Metric.ProgressPoint> of(List<Metric.ProgressPoint> points, int atMost) {
    return of(points, Function.identity(), atMost);
  }

  /** The same for items that each have a point. */
  static <T> List<T> of(List<T> items, Function<T, Metric.ProgressPoint> point, int atMost) {
    if (items.size() <= Math.max(2, atMost)) {
      return new ArrayList<>(items);
    }
    List<Metric.ProgressPoint> all = items.stream().map(point).toList();
    BitSet kept = new BitSet();
    kept.set(0);
    kept.set(all.size() - 1);
    int[] results = IntStream.range(0, all.size()).filter(i -> hasResult(all.get(i))).toArray();
    int room = (atMost - 2) / 2;
    if (results.length <= room) {
      IntStream.of(results).forEach(kept::set);
    } else if (room >= 2) {
      kept.set(results[0]);
      kept.set(results[results.length - 1]);
      keepExtremes(all, results, CurveThinning::validation, (room - 2) / 2, kept);
    }
    int[] each = IntStream.range(0, all.size()).toArray();
    keepExtremes(all, each, CurveThinning::training, (atMost - kept.cardinality()) / 2, kept);
    return new ArrayList<>(kept.stream().mapToObj(items::get).toList());
  }

  private static boolean hasResult(Metric.ProgressPoint p) {
    return p.hasValidation() || (p.rewards() != null && !p.rewards().samples().isEmpty());
  }

  private static double training(Metric.ProgressPoint p) {
    return p.rewards() == null
        ? p.trainLoss()
        : p.figures().getOrDefault(RewardFigures.REWARD, Double.NaN);
  }

  private static double validation(Metric.ProgressPoint p) {
    if (p.heldOut() != null) {
      return p.heldOut().value();
    }
    return p.validationLoss() == null ? Double.NaN : p.validationLoss();
  }

  private static void keepExtremes(
      List<Metric.ProgressPoint> all,
      int[] among,
      ToDoubleFunction<Metric.ProgressPoint> value,
      int stretches,
      BitSet kept) {
    if (stretches <= 0) {
      return;
    }
    Metric.ProgressPoint first = all.getFirst();
    Metric.ProgressPoint last = all.getLast();
    Map<Integer, Integer> lowest = new HashMap<>();
    Map<Integer, Integer> highest = new HashMap<>();
    ToDoubleFunction<Integer> at = i -> value.applyAsDouble(all.get(i));
    for (int i : among) {
      Metric.ProgressPoint p = all.get(i);
      // Charts show either tokens or time, so both decide.
      double share =
          (share(p.seconds(), first.seconds(), last.seconds())
                  + share(
                      (double) p.reportedTokens(),
                      (double) first.reportedTokens(),
                      (double) last.reportedTokens()))
              / 2;
      int stretch = Math.min(stretches - 1, (int) (stretches * Math.sqrt(share)));
      lowest.merge(stretch, i, (a, b) -> beats(at.applyAsDouble(a), at.applyAsDouble(b)) ? b : a);
      highest.merge(
          stretch, i, (a, b) -> beats(-at.applyAsDouble(a), -at.applyAsDouble(b)) ? b : a);
    }
    lowest.values().forEach(kept::set);
    highest.values().forEach(kept::set);
  }

  /** Whether the second is lower, or the first is no number. */
  private static boolean beats(double known, double other) {
    return Double.isNaN(known) || other < known;
  }

  private static double share(double value, double from, double to) {
    return to > from ? Math.clamp((value - from) / (to - from), 0, 1) : 0;
  }
}
