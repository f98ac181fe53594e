package org.estafette.algorithm.guard;

/**
 * What the size of a push is judged by.
 *
 * @param slot its sender; −1 if that is not known
 * @param norm its L2 norm
 * @param steps its local steps, >= 1
 * @param rate their mean learning rate according to the schedule; NaN if that is not known
 */
public record PushSize(int slot, double norm, int steps, double rate) {
  static final int NOBODY = -1;

  /** The factor by which the schedule scales the push. */
  double scale() {
    return Double.isNaN(rate) ? 1 : rate;
  }
}
