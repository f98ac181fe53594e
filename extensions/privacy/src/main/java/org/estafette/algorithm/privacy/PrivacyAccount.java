package org.estafette.algorithm.privacy;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.estafette.notice.Require;

/**
 * The rounds that a run has released, and the ε that they cost together. Rényi divergences add up,
 * so the rounds may differ in noise and sampling. Thread-safe.
 */
public final class PrivacyAccount {
  /**
   * Rounds of one sampled Gaussian mechanism.
   *
   * @param noise standard deviation of the noise, relative to the most that one shard of the data
   *     can change the sum
   * @param sampling probability with which a shard is used in a round
   */
  public record Rounds(double noise, double sampling, long count) {
    public Rounds {
      Require.argument(
          noise > 0 && sampling > 0 && sampling <= 1 && count >= 0,
          "noise=%s, sampling=%s, count=%s (expected > 0, in (0, 1], >= 0)",
          noise,
          sampling,
          count);
    }

    Rounds times(long rounds) {
      return new Rounds(noise, sampling, rounds);
    }
  }

  /**
   * The number of rounds spent with each mechanism, the latest mechanism last. A key is a single
   * round.
   */
  private final SequencedMap<Rounds, Long> counts = new LinkedHashMap<>();

  /** Accountants are cached, because creating one takes a numerical integration. */
  private final Map<Rounds, PrivacyAccountant> accountants = new HashMap<>();

  private final Consumer<Rounds> journal;

  /** An account that is kept in memory only. */
  public PrivacyAccount(List<Rounds> spent) {
    this(spent, rounds -> {});
  }

  /**
   * An account on which these rounds were spent.
   *
   * @param journal receives each further round before it is released; if it throws, none is
   */
  public PrivacyAccount(List<Rounds> spent, Consumer<Rounds> journal) {
    this.journal = journal;
    spent.forEach(this::add);
  }

  private void add(Rounds rounds) {
    if (rounds.count() > 0) {
      Rounds one = rounds.times(1);
      counts.putLast(one, counts.getOrDefault(one, 0L) + rounds.count());
    }
  }

  /** Records rounds that are about to be released. */
  synchronized void charge(Rounds rounds) {
    journal.accept(rounds);
    add(rounds);
  }

  /** What was spent: one entry for each mechanism, the latest last. */
  public synchronized List<Rounds> spent() {
    return counts.entrySet().stream().map(e -> e.getKey().times(e.getValue())).toList();
  }

  public synchronized long rounds() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  /** The rounds of another record of the same run that this one lacks. */
  public synchronized List<Rounds> missingFrom(List<Rounds> other) {
    return other.stream()
        .map(r -> r.times(Math.max(0, r.count() - counts.getOrDefault(r.times(1), 0L))))
        .filter(r -> r.count() > 0)
        .toList();
  }

  /** The ε spent, for failure probability δ. */
  public synchronized double epsilon(double delta) {
    return counts.isEmpty() ? 0 : PrivacyAccountant.epsilon(divergences(), delta);
  }

  /** The ε that would be spent after these further rounds. */
  public synchronized double epsilonAfter(Rounds more, double delta) {
    double[] sum = divergences();
    accountant(more.times(1)).addTo(sum, more.count());
    return PrivacyAccountant.epsilon(sum, delta);
  }

  /** Whether these further rounds stay within a budget, except for rounding. */
  public boolean affords(Rounds more, double epsilon, double delta) {
    return epsilonAfter(more, delta) <= epsilon * (1 + 1e-9);
  }

  /**
   * The least noise with which that many further rounds stay within a budget.
   *
   * @throws IllegalArgumentException if no amount of noise suffices
   */
  public synchronized double noiseFor(double epsilon, double delta, long rounds, double sampling) {
    return PrivacyAccountant.noiseFor(divergences(), epsilon, delta, rounds, sampling);
  }

  private double[] divergences() {
    double[] sum = PrivacyAccountant.nothing();
    counts.forEach((one, count) -> accountant(one).addTo(sum, count));
    return sum;
  }

  private PrivacyAccountant accountant(Rounds one) {
    return accountants.computeIfAbsent(one, r -> new PrivacyAccountant(r.noise(), r.sampling()));
  }
}
