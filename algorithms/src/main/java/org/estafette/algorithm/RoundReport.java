package org.estafette.algorithm;

import org.estafette.memory.Coverage;
import org.jspecify.annotations.Nullable;

/**
 * A worker's report on the round behind a push.
 *
 * @param steps local steps taken
 * @param tokens tokens seen, without padding
 * @param seconds time that the local steps took
 * @param meanLoss mean training loss over the steps, in nats
 * @param counted terms of the loss: the tokens that count in it, or pairs of preferences
 * @param coverage the parameters that the round trained; the server ignores the rest of the push
 * @param headStart for an overlapped round, the seconds from the previous push until its answer;
 *     otherwise 0
 * @param part of the model that the push carries; null if it carries all
 */
public record RoundReport(
    int steps,
    long tokens,
    double seconds,
    double meanLoss,
    int shard,
    long counted,
    Coverage coverage,
    double headStart,
    @Nullable PushPart part) {

  /** A round in which every token counts. */
  public RoundReport(int steps, long tokens, double seconds, double meanLoss, int shard) {
    this(steps, tokens, seconds, meanLoss, shard, tokens, Coverage.ALL, 0, null);
  }

  public RoundReport withHeadStart(double other) {
    return new RoundReport(steps, tokens, seconds, meanLoss, shard, counted, coverage, other, part);
  }

  public RoundReport withPart(@Nullable PushPart other) {
    return new RoundReport(
        steps, tokens, seconds, meanLoss, shard, counted, coverage, headStart, other);
  }

  /** Whether the round read tokens, but had nothing to learn from: equal rewards, for example. */
  public boolean withoutGradient() {
    return counted == 0 && tokens > 0;
  }

  /** Measured seconds per local step. */
  public double secondsPerStep() {
    return seconds / steps;
  }
}
