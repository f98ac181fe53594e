package org.estafette.algorithm.server;

import org.estafette.algorithm.RoundReport;

/** How a round's pushes are weighted. */
public enum Averaging {
  /** Every push counts equally, as in DiLoCo. */
  UNIFORM,
  /** A push counts by its tokens with a loss, as FedAvg weights by samples. */
  TOKENS,
  /** A push counts by its tokens times its tokens per step (Decoupled DiLoCo, arXiv 2604.21428). */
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
