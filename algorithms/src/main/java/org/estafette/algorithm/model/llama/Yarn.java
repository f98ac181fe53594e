package org.estafette.algorithm.model.llama;

/**
 * YaRN (Peng et al., 2023): pairs that turn often within the original context stay, those that
 * hardly turn are slowed down by {@code factor}, and those between are blended.
 *
 * @param base as in {@link Rotary}
 * @param context tokens that the model was first trained on
 * @param fast pairs with more turns than this stay
 * @param slow pairs with fewer turns than this are slowed down in full
 * @param truncate whether the blend begins and ends at whole pairs
 * @param amplitude the factor of all cosines and sines
 */
public record Yarn(
    double base,
    double factor,
    double context,
    double fast,
    double slow,
    boolean truncate,
    double amplitude)
    implements Rotation {
  /** The paper's amplitude, 1 + 0.1·weight·ln(factor), where the weight is usually 1. */
  public static double amplitude(double factor, double weight) {
    return factor <= 1 ? 1 : 1 + 0.1 * weight * Math.log(factor);
  }

  @Override
  public double frequency(int pair, int width) {
    double from = pairWith(fast, width);
    double to = pairWith(slow, width);
    from = Math.max(truncate ? Math.floor(from) : from, 0);
    to = Math.min(truncate ? Math.ceil(to) : to, width - 1);
    double slowed = Math.clamp((pair - from) / (to == from ? 0.001 : to - from), 0, 1);
    return Rotary.usual(base, pair, width) * (1 - slowed + slowed / factor);
  }

  /** The pair that makes that many turns within the original context. */
  private double pairWith(double turns, int width) {
    return width * Math.log(context / (turns * 2 * Math.PI)) / (2 * Math.log(base));
  }
}
