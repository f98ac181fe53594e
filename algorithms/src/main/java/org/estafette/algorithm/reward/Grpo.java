package org.estafette.algorithm.reward;

/**
 * Group relative policy optimization (Shao et al., 2024), with the loss that TRL calls dapo. For a
 * token with the probability p, which the sampler gave q, and with r = p/q and d = log p_ref − log
 * p:
 *
 * <pre>−min(r·A, clip(r)·A) + β·r·(eᵈ − d − 1)</pre>
 *
 * <p>A step's loss is the mean of this over the tokens of all its answers.
 *
 * <p>The model trains on the very tokens that were sampled, with the stop token. The ratio r
 * corrects for a sampler that rounds differently, and for answers that a node has sampled one step
 * ahead. Otherwise it is 1.
 *
 * @param epsilon how far r may fall below 1 before a token of a bad answer is left alone
 * @param epsilonHigh how far it may rise above 1, for a good answer
 * @param beta the weight of the KL term
 */
public record Grpo(double temperature, double epsilon, double epsilonHigh, double beta) {

  /** A token's term of the loss. Without a KL term, the reference is not used. */
  public double loss(double advantage, double logP, double logQ, double logReference) {
    double ratio = Math.exp(logP - logQ);
    double clipped = Math.clamp(ratio, 1 - epsilon, 1 + epsilonHigh);
    double d = beta > 0 ? logReference - logP : 0;
    return -Math.min(ratio * advantage, clipped * advantage) + beta * ratio * (Math.expm1(d) - d);
  }

  /** The weight with which the token's cross-entropy has the gradient of {@link #loss}. */
  public double weight(double advantage, double logP, double logQ, double logReference) {
    double ratio = Math.exp(logP - logQ);
    boolean clipped = advantage > 0 ? ratio > 1 + epsilonHigh : ratio < 1 - epsilon;
    double d = beta > 0 ? logReference - logP : 0;
    return ratio * ((clipped ? 0 : advantage) + beta * d);
  }
}
