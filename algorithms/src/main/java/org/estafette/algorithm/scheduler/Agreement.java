package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.LEAST_COSINES;

import java.util.Base64;

/**
 * Measures ρ, the mean cosine between the updates of different workers, and scales weights by it.
 *
 * <p>Updates of length 1 with a mean cosine ρ and weights w add up to a length of √(ρ·(Σw)² + (1 −
 * ρ)·Σw²). The weights keep that at 1 or less, so that all workers together move the model no
 * farther than one of them would. Updates that agree are thus averaged, and n that are mostly noise
 * weigh 1/√n each. If the model overshoots, all workers push back the same way, and the weights
 * fall.
 */
public final class Agreement {
  /**
   * The state that a simulation saves. {@code slot}, {@code claim} and {@code sketch} are the
   * sender, the relative weight and the Base64 sketch of the latest update.
   */
  public record State(double cosines, double pairs, int slot, double claim, String sketch) {}

  // These decaying sums start at ρ = 1, which is the safe value until ρ has been measured.
  private double cosines = 1;
  private double pairs = 1;
  private int lastSlot;
  private double lastWeight;
  private byte[] last = {};

  /** The lower limit on ρ, which caps the sum of all weights. */
  private final double least;

  Agreement(double mostWeight) {
    least = 1 / (mostWeight * mostWeight);
  }

  /**
   * Compares an update with the previous one, if that came from another worker.
   *
   * @param relative the weight of the update, relative to the others
   * @param workers the number of workers that train at present
   */
  void add(int slot, byte[] sketch, double relative, int workers) {
    if (sketch.length != last.length) {
      last = new byte[sketch.length];
    } else if (slot != lastSlot && !areApart(sketch, last)) {
      double kept = 1 - 1.0 / Math.max(LEAST_COSINES, workers);
      double weight = Math.sqrt(relative * lastWeight);
      cosines = kept * cosines + weight * cosine(sketch, last);
      pairs = kept * pairs + weight;
    }
    System.arraycopy(sketch, 0, last, 0, sketch.length);
    lastSlot = slot;
    lastWeight = relative;
  }

  /**
   * Whether the sketches share no nonzero coordinate, as with two different fragments of the model.
   * Their cosine says nothing about the agreement.
   */
  private static boolean areApart(byte[] a, byte[] b) {
    boolean inA = false;
    boolean inB = false;
    for (int i = 0; i < a.length; i++) {
      if (a[i] != 0 && b[i] != 0) {
        return false;
      }
      inA |= a[i] != 0;
      inB |= b[i] != 0;
    }
    return inA && inB;
  }

  /** The cosine, or 0 if an update is zero, as many early updates are in a run with rewards. */
  private static double cosine(byte[] a, byte[] b) {
    int product = 0;
    int squaresOfA = 0;
    int squaresOfB = 0;
    for (int i = 0; i < a.length; i++) {
      product += a[i] * b[i];
      squaresOfA += a[i] * a[i];
      squaresOfB += b[i] * b[i];
    }
    return product == 0 ? 0 : product / Math.sqrt((double) squaresOfA * squaresOfB);
  }

  /** ρ, from {@link #least} to 1. */
  double value() {
    return Math.clamp(cosines / pairs, least, 1);
  }

  /** Turns a relative weight into a final one, given the sum and the sum of squares of all. */
  double weight(double relative, double sum, double squares) {
    return relative / Math.sqrt(squares + value() * (sum * sum - squares));
  }

  State state() {
    return new State(
        cosines, pairs, lastSlot, lastWeight, Base64.getEncoder().encodeToString(last));
  }

  void restore(State saved) {
    cosines = saved.cosines();
    pairs = saved.pairs();
    lastSlot = saved.slot();
    lastWeight = saved.claim();
    last = Base64.getDecoder().decode(saved.sketch());
  }
}
