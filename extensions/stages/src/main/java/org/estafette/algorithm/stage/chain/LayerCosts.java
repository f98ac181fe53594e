package org.estafette.algorithm.stage.chain;

import org.estafette.algorithm.model.LayerRange;

/** What a model's layers ask of the machines that hold them. */
public interface LayerCosts {
  int layers();

  /** The work of both passes for one token, in the unit of {@link LayerPlacement.Host#speed}. */
  double work(LayerRange range);

  /**
   * The bytes that a stage needs for a range. They must not fall as the range grows. A placement
   * asks many times for the same ones.
   *
   * @param stage its place in the chain, from 0; early ones have more micro-batches in flight
   * @param recompute whether it keeps only their inputs
   */
  long memory(LayerRange range, int stage, int stages, boolean recompute);

  /** The bytes that cross a boundary in one direction for one token. */
  double boundaryBytes();
}
