package org.estafette.algorithm.privacy;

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
   * @param delta δ
   * @param clip largest norm of a push
   * @param noise deviation of the noise, relative to {@code clip}
   * @param sampling probability with which a worker takes part in a round
   * @param workers that could take part
   */
  public record Plan(
      double epsilon, double delta, double clip, double noise, double sampling, int workers) {}

  private final Plan plan;
  private final Layout layout;
  private final PrivacyAccountant accountant;
  private final KeyedNoise noise;
  private final byte[] samplingKey;
  private long round;

  /**
   * Creates the rule; whoever knows the key can remove the noise.
   *
   * @param layout of the pushes
   * @param key of {@link KeyedNoise#KEY_BYTES} bytes, new for each server
   */
  public PrivateMean(Plan plan, Layout layout, byte[] key) {
    this.plan = plan;
    this.layout = layout;
    this.accountant = new PrivacyAccountant(plan.noise(), plan.sampling());
    this.noise = new KeyedNoise(key);
    this.samplingKey = key.clone();
    samplingKey[0] ^= 1;
  }

  @Override
  public boolean allows(long next) {
    round = next;
    return accountant.epsilon(next + 1, plan.delta()) <= plan.epsilon() * (1 + 1e-9);
  }

  @Override
  public boolean selects(long next, int worker) {
    return plan.sampling() == 1
        || new KeyStream(samplingKey, next, worker).nextDouble() < plan.sampling();
  }

  @Override
  public boolean aggregatesEmptyRounds() {
    return true;
  }

  @Override
  public void aggregate(FlatVector into, FlatVector[] deltas, double[] weights, int count) {
    double expected = plan.sampling() * plan.workers();
    for (int j = 0; j < count; j++) {
      weights[j] = Math.min(1, plan.clip() / Math.sqrt(deltas[j].squaredNorm())) / expected;
    }
    into.weightedSum(deltas, weights, count);
    noise.add(into, layout, plan.noise() * plan.clip() / expected, round);
  }
}
