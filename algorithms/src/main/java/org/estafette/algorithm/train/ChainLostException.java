package org.estafette.algorithm.train;

/** A stage is lost or has failed, so that its chain cannot go on. */
public final class ChainLostException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * @param message which stage, and what happened to it
   */
  public ChainLostException(String message) {
    super(message);
  }
}
