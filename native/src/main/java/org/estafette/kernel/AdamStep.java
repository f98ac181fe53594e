package org.estafette.kernel;

/**
 * Coefficients of one AdamW step (Loshchilov and Hutter, 2019), as in PyTorch:
 *
 * <pre>
 * g ← gradientScale·g
 * x ← (1 − rate·weightDecay)·x
 * m ← β₁m + (1 − β₁)g;  v ← β₂v + (1 − β₂)g²
 * x ← x − rate·(m / (1 − β₁ᵗ)) / (√(v / (1 − β₂ᵗ)) + ε)
 * </pre>
 *
 * @param rate learning rate
 * @param beta1 β₁
 * @param beta2 β₂
 * @param epsilon ε
 * @param weightDecay decoupled weight decay
 * @param step t, counted from 1
 * @param gradientScale factor applied to the gradient: a push's weight or a clipping factor
 */
public record AdamStep(
    double rate,
    double beta1,
    double beta2,
    double epsilon,
    double weightDecay,
    long step,
    double gradientScale) {

  /**
   * @throws IllegalArgumentException if {@code step} is below 1
   */
  public AdamStep {
    if (step < 1) {
      throw new IllegalArgumentException("step=" + step + " (expected >= 1)");
    }
  }

  /** 1 − β₁ᵗ. */
  public double correction1() {
    return 1 - Math.pow(beta1, step);
  }

  /** 1 − β₂ᵗ. */
  public double correction2() {
    return 1 - Math.pow(beta2, step);
  }

  /**
   * An {@link AdamStep} in float32, with the bias corrections folded in.
   *
   * @param decayFactor 1 − rate·weightDecay
   * @param oneMinusBeta1 1 − β₁
   * @param oneMinusBeta2 1 − β₂
   * @param rate rate / (1 − β₁ᵗ)
   * @param inverseCorrection2 1 / (1 − β₂ᵗ)
   */
  record Float32(
      float gradientScale,
      float decayFactor,
      float beta1,
      float oneMinusBeta1,
      float beta2,
      float oneMinusBeta2,
      float rate,
      float inverseCorrection2,
      float epsilon) {

    static Float32 of(AdamStep s) {
      return new Float32(
          (float) s.gradientScale(),
          (float) (1 - s.rate() * s.weightDecay()),
          (float) s.beta1(),
          (float) (1 - s.beta1()),
          (float) s.beta2(),
          (float) (1 - s.beta2()),
          (float) (s.rate() / s.correction1()),
          (float) (1 / s.correction2()),
          (float) s.epsilon());
    }
  }
}
