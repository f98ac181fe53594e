package org.estafette.simulation;

import org.estafette.algorithm.random.CounterRandom;
import org.estafette.notice.Require;

/**
 * Which messages are lost or arrive twice: a pure function of (seed, sender, receiver, sequence).
 *
 * @param lost probability that a message is lost, in [0, 1)
 * @param duplicated probability that a delivered message arrives twice, in [0, 1)
 * @param seed selects the affected messages
 */
public record MessageLoss(double lost, double duplicated, long seed) {
  public static final MessageLoss NONE = new MessageLoss(0, 0, 0);

  public MessageLoss {
    Require.argument(
        lost >= 0 && lost < 1 && duplicated >= 0 && duplicated < 1,
        "lost=%s, duplicated=%s (expected in [0, 1))",
        lost,
        duplicated);
  }

  public static MessageLoss of(double probability, long seed) {
    return new MessageLoss(probability, 0, seed);
  }

  public boolean loses(int from, int to, long sequence) {
    return lost > 0 && CounterRandom.uniform(CounterRandom.key(seed, 1, from, to), sequence) < lost;
  }

  boolean duplicates(int from, int to, long sequence) {
    return duplicated > 0
        && CounterRandom.uniform(CounterRandom.key(seed, 2, from, to), sequence) < duplicated;
  }
}
