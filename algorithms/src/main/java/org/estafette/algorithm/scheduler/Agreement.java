package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.LEAST_COSINES;

import java.util.Base64;

/**
 * How far the updates of different workers point the same way, and the weights that follow from it.
 *
 * <p>Updates of length 1 with a mean cosine ρ and weights w add up to a length of √(ρ·(Σw)² + (1 −
 * ρ)·Σw²). The weights keep that at 1 or less, so that all workers together move the model no
 * farther than one of them would. Updates that agree are thus averaged, and n that are mostly noise
 * weigh 1/√n each. If the model overshoots, all workers push back the same way, and the weights
 * fall.
 */
public final class Agreement {
  /** What a simulation saves. The sketch is in Base64. */
  public record State(double cosines, double pairs, int slot, double claim, String sketch) {}

  // Workers are taken to agree until they are seen not to.
  private double cosines = 1;
  private double pairs = 1;
  private int lastSlot;
  private double lastWeight;
  private byte[] last = {};

  /** The least ρ, which keeps the limit on the sum of the weights. */
  private final double least;

  Agreement(double mostWeight) {
    least = 1 / (mostWeight * mostWeight);
  }

  /**
   * Compares an update with the one before it, if that was another worker's.
   *
   * @param sketch from a {@link Sketcher}
   * @param relative the weight of the update, relative to the others
   * @param workers that train at present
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

  /** Two different fragments of the model say nothing about the agreement. */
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

  /**
   * An update of zero adds nothing to the others. With rewards, many of the first ones are zero.
   */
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

  /** ρ, from 1/64 to 1. */
  double value() {
    return Math.clamp(cosines / pairs, least, 1);
  }

  /** Scales one relative weight among those with that sum and sum of squares. */
  double weight(double relative, double sum, double squares) {
    return relative / Math.sqrt(squares + value() * (sum * sum - squares));
  }

  /** The state to save. */
  State state() {
    return new State(
        cosines, pairs, lastSlot, lastWeight, Base64.getEncoder().encodeToString(last));
  }

  /** Goes on from a saved state. */
  void restore(State saved) {
    cosines = saved.cosines();
    pairs = saved.pairs();
    lastSlot = saved.slot();
    lastWeight = saved.claim();
    last = Base64.getDecoder().decode(saved.sketch());
  }
}
