package org.estafette.algorithm.server;

import org.estafette.algorithm.RoundReport;

/** How a round's pushes are weighted. */
public enum Averaging {
  /** Equally, as in DiLoCo. */
  UNIFORM,
  /** By the tokens that counted, as FedAvg weights by samples. */
  TOKENS,
  /** By those tokens times those of a step, as in Decoupled DiLoCo (arXiv 2604.21428). */
  QUALITY;

  /** A push's weight, relative to the others of its round. */
  public double weight(RoundReport report) {
    return switch (this) {
      case UNIFORM -> 1;
      case TOKENS -> report.counted();
      case QUALITY -> (double) report.counted() * report.counted() / report.steps();
    };
  }
}
