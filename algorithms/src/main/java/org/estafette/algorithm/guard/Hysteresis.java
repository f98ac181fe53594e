package org.estafette.algorithm.guard;

/** A flag that changes only after several pushes in a row agree, so that it does not flap. */
final class Hysteresis {
  private final int required;
  private boolean on;
  private int inARow;

  /**
   * Creates the flag.
   *
   * @param required pushes in a row, >= 1
   * @param on whether it is on at first
   */
  Hysteresis(int required, boolean on) {
    this.required = required;
    this.on = on;
  }

  boolean on() {
    return on;
  }

  /**
   * Another push.
   *
   * @param shows whether it shows what the mark is for
   * @param denies whether it shows that there is nothing to it any more; neither is possible
   * @return whether the mark has begun or ended with it
   */
  boolean next(boolean shows, boolean denies) {
    inARow = (on ? denies : shows) ? inARow + 1 : 0;
    if (inARow < required) {
      return false;
    }
    on = !on;
    inARow = 0;
    return true;
  }
}
