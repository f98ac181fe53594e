package org.estafette.training.files;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The pauses between a node's attempts to reach its coordinator. They grow, so that many nodes do
 * not keep it too busy to answer any, and are random, so that they do not come together.
 * Thread-safe.
 */
public final class Backoff {
  /** No pause is longer. */
  public static final Duration LONGEST = Duration.ofSeconds(30);

  /** An attempt that fails at once costs nobody anything, so the node can soon try again. */
  private static final Duration LONGEST_AFTER_QUICK = Duration.ofSeconds(5);

  private static final int PAUSE_PER_ATTEMPT = 10;

  private final long first;
  private final RandomGenerator random;
  private long bound;

  /** The first pause takes at most {@code first}. */
  public Backoff(Duration first) {
    this(first, new SplittableRandom());
  }

  Backoff(Duration first, RandomGenerator random) {
    this.first = first.toNanos();
    this.random = random;
  }

  /**
   * The next pause. Its bound doubles each time, and it takes at least a quarter of that.
   *
   * @param attempt how long the failed attempt took, which is long if the coordinator is busy
   */
  public synchronized Duration next(Duration attempt) {
    long spent = Math.min(attempt.toNanos(), LONGEST.toNanos());
    long most =
        Math.clamp(PAUSE_PER_ATTEMPT * spent, LONGEST_AFTER_QUICK.toNanos(), LONGEST.toNanos());
    bound = Math.min(most, Math.max(first, 2 * bound));
    return Duration.ofNanos(random.nextLong(bound / 4, bound + 1));
  }

  /** Starts again with short pauses. */
  public synchronized void reset() {
    bound = 0;
  }
}
