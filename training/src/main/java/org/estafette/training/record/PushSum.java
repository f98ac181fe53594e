package org.estafette.training.record;

import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Adds up pushes of one worker that had the same outcome. */
final class PushSum {
  /** Beyond so many different values, the histogram of staleness gets wider bins. */
  static final int MAX_STALENESSES = 128;

  private final String worker;
  private final Metric.PushStatus outcome;
  private final @Nullable String reason;
  private final boolean hasAnswers;

  private long pushes;
  private double firstSeconds = Double.POSITIVE_INFINITY;
  private long lastRound;
  private double roundSeconds;
  private double losses;
  private long withLoss;
  private int steps;
  private double batches;
  private double weightedSteps;
  private long tokens;
  private long answers;
  private long stalenessSum;
  private long stalenessMax;

  /** The counts by the lowest staleness of their bin. */
  private SortedMap<Long, Long> bins = new TreeMap<>();

  private long width = 1;

  /** An empty sum of that worker, for pushes like this one. */
  PushSum(String worker, Metric.PushRecord like) {
    this.worker = worker;
    this.outcome = like.outcome();
    this.reason = reasonOf(like);
    this.hasAnswers = like.answers() != null;
  }

  private static @Nullable String reasonOf(Metric.PushRecord push) {
    return push.outcome() == Metric.PushStatus.REFUSED ? push.refusal() : null;
  }

  /** Whether the push belongs here, and a line can still hold the steps. */
  boolean takes(Metric.PushRecord push) {
    return outcome == push.outcome()
        && hasAnswers == (push.answers() != null)
        && Objects.equals(reason, reasonOf(push))
        && push.steps() <= Integer.MAX_VALUE - steps;
  }

  void add(Metric.PushRecord push) {
    pushes += push.count();
    firstSeconds = Math.min(firstSeconds, push.seconds());
    lastRound = Math.max(lastRound, push.round());
    roundSeconds += push.roundSeconds();
    if (Double.isFinite(push.loss())) {
      losses += push.loss() * (double) push.count();
      withLoss += push.count();
    }
    steps += push.steps();
    batches += Objects.requireNonNullElse(push.batchShare(), 1.0) * push.steps();
    weightedSteps += push.weight() * push.steps();
    tokens += push.tokens();
    answers += Objects.requireNonNullElse(push.answers(), 0L);
    stalenessSum += push.stalenessSum();
    stalenessMax = Math.max(stalenessMax, push.staleness());
    push.byStaleness().forEach(this::countStaleness);
  }

  private void countStaleness(long staleness, long count) {
    bins.merge(staleness & -width, count, Long::sum);
    if (bins.size() > MAX_STALENESSES) {
      SortedMap<Long, Long> narrow = bins;
      bins = new TreeMap<>();
      width *= 2;
      narrow.forEach(this::countStaleness);
    }
  }

  /** When the earliest of the pushes came. */
  double firstSeconds() {
    return firstSeconds;
  }

  /** The sum as one line with that time. */
  Metric.PushRecord line(double seconds) {
    double all = steps;
    return new Metric.PushRecord(
        seconds,
        worker,
        lastRound,
        roundSeconds,
        steps,
        tokens,
        losses / (double) withLoss,
        stalenessMax,
        steps == 0 ? 0 : weightedSteps / all,
        outcome,
        reason,
        null,
        batches == all ? null : (Double) (batches / all),
        hasAnswers ? (Long) answers : null,
        new Metric.Sum(pushes, stalenessSum, new TreeMap<>(bins)));
  }
}
