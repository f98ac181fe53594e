package org.estafette.kernel;

import org.apiguardian.api.API;

/**
 * Coefficients of one elementwise outer step that is linear in the pseudo-gradient g, the momentum
 * m and the buffer b. All outer optimizers except AdamW have this form.
 *
 * <pre>
 * PLAIN       x ← x − fromGradient·g
 * MOMENTUM    m ← decay·m + intoMomentum·g;           x ← x − fromMomentum·m − fromGradient·g
 * ACCUMULATE  b ← b + intoBuffer·g;                   x ← x − fromMomentum·m − fromGradient·g
 * REFRESH     T = b + intoBuffer·g; m ← decay·m + intoMomentum·T; b ← 0;
 *             x ← x − fromMomentum·m − fromGradient·g − fromBuffer·T
 * </pre>
 *
 * <p>ACCUMULATE does not read m if {@code fromMomentum} is 0; REFRESH does not access m if {@code
 * decay}, {@code intoMomentum} and {@code fromMomentum} are all 0. If {@code fromGradient}, {@code
 * fromMomentum} and {@code fromBuffer} are all 0, x is unchanged.
 *
 * @param kind form of the step
 * @param decay β, the factor by which the momentum decays
 * @param intoMomentum coefficient of g (MOMENTUM) or T (REFRESH) in the momentum
 * @param intoBuffer coefficient of g in the buffer
 * @param fromMomentum coefficient of the new momentum in x
 * @param fromGradient coefficient of g in x
 * @param fromBuffer coefficient of T in x
 */
@API(status = API.Status.STABLE)
public record LinearStep(
    Kind kind,
    double decay,
    double intoMomentum,
    double intoBuffer,
    double fromMomentum,
    double fromGradient,
    double fromBuffer) {

  /** The form of the step. */
  public enum Kind {
    /** Uses neither momentum nor buffer. */
    PLAIN,
    /** Updates the momentum at every push. */
    MOMENTUM,
    /** Accumulates the push in the buffer. */
    ACCUMULATE,
    /** Moves the buffer into the momentum or the parameters and clears it. */
    REFRESH
  }

  /** x ← x − rate·g. */
  public static LinearStep plain(double rate) {
    return new LinearStep(Kind.PLAIN, 0, 0, 0, 0, rate, 0);
  }

  /** m ← decay·m + into·g; x ← x − fromMomentum·m − fromGradient·g. */
  public static LinearStep momentum(
      double decay, double into, double fromMomentum, double fromGradient) {
    return new LinearStep(Kind.MOMENTUM, decay, into, 0, fromMomentum, fromGradient, 0);
  }

  /** b ← b + into·g; x ← x − fromMomentum·m − fromGradient·g. */
  public static LinearStep accumulate(double into, double fromMomentum, double fromGradient) {
    return new LinearStep(Kind.ACCUMULATE, 0, 0, into, fromMomentum, fromGradient, 0);
  }

  /**
   * T = b + into·g; m ← decay·m + intoMomentum·T; x ← x − fromMomentum·m − fromGradient·g −
   * fromBuffer·T; b ← 0.
   */
  public static LinearStep refresh(
      double decay,
      double intoMomentum,
      double into,
      double fromMomentum,
      double fromGradient,
      double fromBuffer) {
    return new LinearStep(
        Kind.REFRESH, decay, intoMomentum, into, fromMomentum, fromGradient, fromBuffer);
  }

  /** Whether this step reads or writes the momentum. */
  public boolean usesMomentum() {
    return fromMomentum != 0 || decay != 0 || intoMomentum != 0;
  }

  /** Whether this step reads or writes the buffer. */
  public boolean usesBuffer() {
    return kind == Kind.ACCUMULATE || kind == Kind.REFRESH;
  }

  /** Whether the step writes m. */
  boolean writesMomentum() {
    return switch (kind) {
      case PLAIN, ACCUMULATE -> false;
      case MOMENTUM -> true;
      case REFRESH -> usesMomentum();
    };
  }

  /** Whether m contributes to x. */
  boolean readsMomentum() {
    return kind != Kind.PLAIN && fromMomentum != 0;
  }

  /** Whether T contributes to x. */
  boolean readsBuffer() {
    return kind == Kind.REFRESH && fromBuffer != 0;
  }
}
