package org.estafette.algorithm.privacy;

import java.util.Arrays;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.algorithm.random.KeyStream;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;

/**
 * DP-FedAvg (McMahan et al., arXiv 1710.06963): pushes are clipped and noise is added to their sum,
 * so that the models reveal little about whether any one worker took part. The sum is divided by
 * the expected number of pushes, because the actual number is private too.
 *
 * <pre>(Σ Δⱼ·min(1, clip/‖Δⱼ‖) + N(0, (noise·clip)²)) / (sampling·workers)</pre>
 */
public final class PrivateMean implements Aggregation {
  /**
   * The privacy guarantee and the mechanism's parameters.
   *
   * @param epsilon ε after which the run ends
   * @param clip largest norm of a push
   * @param noise deviation of the noise, relative to {@code clip}
   * @param sampling probability with which a worker takes part in a round
   * @param workers that could take part
   * @param shards separate parts of the data; worker i sees only part i modulo this number
   * @param masked whether rounds with a single push are dropped, as under secure aggregation
   */
  public record Plan(
      double epsilon,
      double delta,
      double clip,
      double noise,
      double sampling,
      int workers,
      int shards,
      boolean masked) {

    /** This plan with other noise. */
    public Plan withNoise(double other) {
      return new Plan(epsilon, delta, clip, other, sampling, workers, shards, masked);
    }

    /** The most workers that train on one shard. */
    public int sharers() {
      return Math.ceilDiv(workers, shards);
    }

    /**
     * By how many clipped pushes one shard can change a round's sum: those of its workers and, if
     * sampling under masks can leave another worker alone, the push that is dropped without them.
     */
    public int sensitivity() {
      return sharers() + (masked && sampling < 1 && sharers() < workers ? 1 : 0);
    }

    /** The probability that at least one of a shard's workers takes part in a round. */
    public double shardSampling() {
      return sharers() == 1 ? sampling : 1 - Math.pow(1 - sampling, sharers());
    }

    public Rounds cost(long rounds) {
      return new Rounds(noise / sensitivity(), shardSampling(), rounds);
    }
  }

  private final Plan plan;
  private final Layout layout;
  private final PrivacyAccount account;
  private final KeyedNoise noise;
  private final byte[] samplingKey;

  /** For each shard, how many of its workers were considered for the round. */
  private final int[] candidates;

  private long round;

  /**
   * Creates the rule; whoever knows the key can remove the noise.
   *
   * @param account of the whole run, to which each round is charged before anyone can see it
   * @param layout of the pushes
   * @param key of {@link KeyedNoise#KEY_BYTES} bytes, new for each server
   */
  public PrivateMean(Plan plan, PrivacyAccount account, Layout layout, byte[] key) {
    this.plan = plan;
    this.layout = layout;
    this.account = account;
    this.noise = new KeyedNoise(key);
    this.samplingKey = key.clone();
    this.candidates = new int[plan.shards()];
    samplingKey[0] ^= 1;
  }

  @Override
  public boolean allows(long next) {
    round = next;
    Arrays.fill(candidates, 0);
    return account.affords(plan.cost(1), plan.epsilon(), plan.delta());
  }

  /** A worker that joined beyond the plan's number takes part only in place of a missing one. */
  @Override
  public boolean selects(long next, int worker) {
    if (candidates[worker % candidates.length]++ >= plan.sharers()) {
      return false;
    }
    return plan.sampling() == 1
        || new KeyStream(samplingKey, next, worker).nextDouble() < plan.sampling();
  }

  @Override
  public boolean aggregatesEmptyRounds() {
    return true;
  }

  @Override
  public void aggregate(FlatVector into, FlatVector[] deltas, double[] weights, int count) {
    account.charge(plan.cost(1));
    double expected = plan.sampling() * plan.workers();
    for (int j = 0; j < count; j++) {
      weights[j] = Math.min(1, plan.clip() / Math.sqrt(deltas[j].squaredNorm())) / expected;
    }
    into.weightedSum(deltas, weights, count);
    noise.add(into, layout, plan.noise() * plan.clip() / expected, round);
  }
}
