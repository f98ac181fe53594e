package org.estafette.algorithm.train;

/**
 * A trainer has lost a machine that computes for it. Its worker ends without failing, since whoever
 * has started it can replace it.
 */
public final class TrainerLostException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TrainerLostException(String message) {
    super(message);
  }
}
