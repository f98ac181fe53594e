package org.estafette.training.record;

import java.util.Arrays;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Adds up pushes of one worker that had the same outcome. */
final class PushSum {
  /** Beyond so many different values, the histogram of staleness gets wider bins. */
  static final int MAX_STALENESSES = 128;

  static final long NO_ANSWERS = -1;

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

  /** Pairs of a bin's lowest staleness and its count. */
  private long[] bins = new long[2];

  private int used;
  private long width = 1;

  PushSum(String worker, Metric.PushStatus outcome, @Nullable String reason, boolean hasAnswers) {
    this.worker = worker;
    this.outcome = outcome;
    this.reason = reason;
    this.hasAnswers = hasAnswers;
  }

  /** Whether such a push belongs here, and a line can still hold the steps. */
  boolean takes(Metric.PushStatus status, @Nullable String why, boolean withAnswers, int more) {
    return outcome == status
        && hasAnswers == withAnswers
        && Objects.equals(reason, why)
        && more <= Integer.MAX_VALUE - steps;
  }

  void add(Metric.PushRecord push) {
    addRounds(push.count(), push.seconds(), push.round(), push.roundSeconds(), push.loss());
    addWork(
        push.steps(),
        Objects.requireNonNullElse(push.batchShare(), 1.0),
        push.weight(),
        push.tokens(),
        Objects.requireNonNullElse(push.answers(), NO_ANSWERS));
    addStaleness(push.stalenessSum(), push.staleness());
    push.byStaleness().forEach(this::countStaleness);
  }

  void addRounds(long count, double at, long round, double duration, double meanLoss) {
    pushes += count;
    firstSeconds = Math.min(firstSeconds, at);
    lastRound = Math.max(lastRound, round);
    roundSeconds += duration;
    if (Double.isFinite(meanLoss)) {
      losses += meanLoss * (double) count;
      withLoss += count;
    }
  }

  void addWork(int moreSteps, double share, double weight, long moreTokens, long moreAnswers) {
    steps += moreSteps;
    batches += share * moreSteps;
    weightedSteps += weight * moreSteps;
    tokens += moreTokens;
    answers += moreAnswers;
  }

  void addStaleness(long sum, long max) {
    stalenessSum += sum;
    stalenessMax = Math.max(stalenessMax, max);
  }

  void countStaleness(long staleness, long count) {
    long bin = staleness & -width;
    for (int i = 0; i < used; i += 2) {
      if (bins[i] == bin) {
        bins[i + 1] += count;
        return;
      }
    }
    if (used == 2 * MAX_STALENESSES) {
      widenBins();
      countStaleness(staleness, count);
      return;
    }
    bins = used < bins.length ? bins : Arrays.copyOf(bins, 2 * used);
    bins[used++] = bin;
    bins[used++] = count;
  }

  private void widenBins() {
    SortedMap<Long, Long> narrow = byStaleness();
    width *= 2;
    used = 0;
    narrow.forEach(this::countStaleness);
  }

  private SortedMap<Long, Long> byStaleness() {
    SortedMap<Long, Long> counts = new TreeMap<>();
    for (int i = 0; i < used; i += 2) {
      counts.put(bins[i], bins[i + 1]);
    }
    return counts;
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
        new Metric.Sum(pushes, stalenessSum, byStaleness()));
  }
}
