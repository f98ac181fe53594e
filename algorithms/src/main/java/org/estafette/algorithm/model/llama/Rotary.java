package org.estafette.algorithm.model.llama;

/**
 * Rotary positions (Su et al., 2021): the token at position p has element i of each head rotated by
 * the angle p·f(i), with f(i) = base^(−2i/headWidth) unless it is stretched.
 *
 * @param base the slowest rotation takes about 2π·base tokens
 * @param stretch the RoPE scaling that extends the model's original context
 */
public record Rotary(double base, Stretch stretch) implements Rotation {
  /** A RoPE scaling rule. */
  public sealed interface Stretch {
    /** The frequency that replaces {@code frequency}. */
    double of(double frequency);
  }

  public record None() implements Stretch {
    @Override
    public double of(double frequency) {
      return frequency;
    }
  }

  /** All frequencies are divided by {@code factor} (Chen et al., 2023). */
  public record Linear(double factor) implements Stretch {
    @Override
    public double of(double frequency) {
      return frequency / factor;
    }
  }

  /**
   * Llama 3.1: only frequencies that are low for the original context are divided by {@code
   * factor}, with a smooth transition.
   *
   * @param low waves longer than {@code context/low} are stretched
   * @param high waves shorter than {@code context/high} stay
   * @param context tokens that the model was first trained on
   */
  public record Llama3(double factor, double low, double high, double context) implements Stretch {
    @Override
    public double of(double frequency) {
      double wave = 2 * Math.PI / frequency;
      if (wave < context / high) {
        return frequency;
      }
      if (wave > context / low) {
        return frequency / factor;
      }
      double smooth = (context / wave - low) / (high - low);
      return (1 - smooth) * frequency / factor + smooth * frequency;
    }
  }

  /** The default for a new model: base 10,000 without scaling. */
  public static Rotary standard() {
    return new Rotary(10_000, new None());
  }

  @Override
  public double frequency(int pair, int width) {
    return stretch.of(usual(base, pair, width));
  }

  /** A frequency before any scaling, rounded to float32 as by Python's transformers. */
  static double usual(double base, int pair, int width) {
    return (float) (1 / Math.pow(base, 2.0 * pair / width));
  }
}
