package org.estafette.algorithm.guard;

/** A flag that changes only after several pushes in a row agree, so that it does not flap. */
final class Hysteresis {
  private final int required;
  private boolean on;
  private int inARow;

  Hysteresis(int required, boolean on) {
    this.required = required;
    this.on = on;
  }

  boolean on() {
    return on;
  }

  /**
   * Records a push.
   *
   * @param raises whether it is evidence for the flag
   * @param clears whether it is evidence against the flag; both may be false
   * @return whether the flag changed
   */
  boolean next(boolean raises, boolean clears) {
    inARow = (on ? clears : raises) ? inARow + 1 : 0;
    if (inARow < required) {
      return false;
    }
    on = !on;
    inARow = 0;
    return true;
  }
}
