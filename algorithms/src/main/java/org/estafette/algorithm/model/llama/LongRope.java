package org.estafette.algorithm.model.llama;

import java.util.List;

/**
 * LongRoPE (Ding et al., 2024): each pair is slowed down by a factor of its own, and by another in
 * texts that are longer than the original context.
 *
 * @param base as in {@link Rotary}
 * @param shortFactors one for each pair
 * @param longFactors likewise
 * @param context tokens that the model was first trained on
 * @param amplitude the factor of all cosines and sines
 */
public record LongRope(
    double base, List<Double> shortFactors, List<Double> longFactors, int context, double amplitude)
    implements Rotation {
  public LongRope {
    shortFactors = List.copyOf(shortFactors);
    longFactors = List.copyOf(longFactors);
  }

  /** The usual amplitude for a context that has grown by {@code factor}. */
  public static double amplitude(double factor, int context) {
    return factor <= 1 ? 1 : Math.sqrt(1 + Math.log(factor) / Math.log(context));
  }

  @Override
  public double frequency(int pair, int width) {
    return Rotary.usual(base, pair, width) / shortFactors.get(pair);
  }

  @Override
  public int shortTexts() {
    return context;
  }

  @Override
  public Rotation ofLongTexts() {
    return new LongRope(base, longFactors, longFactors, context, amplitude);
  }
}
