package org.estafette.algorithm.pace;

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
  /** The most that all updates in flight weigh together. */
  public static final double MOST_WEIGHT = 8;

  /** It keeps that limit, and less could not be told from the error of the sketches. */
  private static final double LEAST = 1 / (MOST_WEIGHT * MOST_WEIGHT);

  /** A step is stale if the fastest worker takes more steps meanwhile. */
  private static final double FRESH = 4;

  /** The fewest cosines that the estimate averages. */
  private static final int LEAST_MEMORY = 16;

  /**
   * Times √(tokens of a round / rounds of the run), about the best rate for steps like Adam's. The
   * square roots are those of arXiv 2205.10287, and the factor was measured on small GPTs.
   */
  private static final double RATE_OF_NOISE = 0.04;

  private static final double LEAST_REACH = 0.2;

  /** The smallest step for which the default learning rates are meant. */
  private static final double USUAL_STEP_TOKENS = 256;

  /** What a simulation saves. The sketch is in Base64. */
  public record State(double cosines, double pairs, int slot, double claim, String sketch) {}

  // Workers are taken to agree until they are seen not to.
  private double cosines = 1;
  private double pairs = 1;
  private int lastSlot;
  private double lastClaim;
  private byte[] last = {};

  /**
   * A round's claim to weight. It follows its worker's speed, and falls faster once steps go stale.
   *
   * @param pace its steps during one of the fastest worker's
   * @param share of a whole batch that each of them has
   */
  public static double claim(double pace, double share) {
    double steps = Math.clamp(pace, 1e-3, 1);
    return steps * Math.pow(Math.min(1, FRESH * steps), 1.5) * Math.sqrt(share);
  }

  /**
   * How far a crowd should move, where one worker's round is 1. Small steps, and short rounds in a
   * long run, are mostly noise, which shorter steps average out.
   *
   * @param stepTokens of all workers during a step of the fastest, each weighed by its claim
   * @param steps of the fastest in a round
   * @param runSteps of the fastest in the whole run
   * @param peakRate NaN unless a step moves each parameter by about the learning rate
   */
  public static double reach(double stepTokens, int steps, double runSteps, double peakRate) {
    double byLength = RATE_OF_NOISE * steps * Math.sqrt(stepTokens / runSteps) / peakRate;
    // The steps of a long round have already undone part of each other's noise.
    double reach = Math.min(byLength, Math.sqrt(stepTokens * Math.sqrt(steps) / USUAL_STEP_TOKENS));
    return reach > 0 ? Math.clamp(reach, LEAST_REACH, 1) : 1;
  }

  /**
   * Compares an update with the one before it, if that was another worker's.
   *
   * @param sketch from a {@link Sketcher}
   * @param workers that train at present
   */
  public void add(int slot, byte[] sketch, double claim, int workers) {
    if (sketch.length != last.length) {
      last = new byte[sketch.length];
    }
    double cosine = slot == lastSlot ? Double.NaN : cosine(sketch, last);
    if (!Double.isNaN(cosine)) {
      double kept = 1 - 1.0 / Math.max(LEAST_MEMORY, workers);
      double weight = Math.sqrt(claim * lastClaim);
      cosines = kept * cosines + weight * cosine;
      pairs = kept * pairs + weight;
    }
    System.arraycopy(sketch, 0, last, 0, sketch.length);
    lastSlot = slot;
    lastClaim = claim;
  }

  private static double cosine(byte[] a, byte[] b) {
    int product = 0;
    int squaresOfA = 0;
    int squaresOfB = 0;
    for (int i = 0; i < a.length; i++) {
      product += a[i] * b[i];
      squaresOfA += a[i] * a[i];
      squaresOfB += b[i] * b[i];
    }
    return product / Math.sqrt((double) squaresOfA * squaresOfB);
  }

  /** ρ, from 1/64 to 1. */
  double value() {
    return Math.clamp(cosines / pairs, LEAST, 1);
  }

  /** The weight of one claim among claims with that sum and sum of squares. */
  public double weight(double claim, double sum, double squares) {
    return claim / Math.sqrt(squares + value() * (sum * sum - squares));
  }

  /** The state to save. */
  public State state() {
    return new State(cosines, pairs, lastSlot, lastClaim, Base64.getEncoder().encodeToString(last));
  }

  /** Goes on from a saved state. */
  public void restore(State saved) {
    cosines = saved.cosines();
    pairs = saved.pairs();
    lastSlot = saved.slot();
    lastClaim = saved.claim();
    last = Base64.getDecoder().decode(saved.sketch());
  }
}
