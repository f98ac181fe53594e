package org.estafette.algorithm.model;

import org.estafette.notice.Require;

/**
 * How much of a model its core keeps: the first units of each hidden layer, and the first blocks.
 *
 * @param width the share of the hidden units; in a transformer, of the feed-forward units
 * @param layers transformer blocks; 0 for all
 */
public record CoreSize(double width, int layers) {
  /**
   * @throws IllegalArgumentException if a number is out of its range
   */
  public CoreSize {
    Require.argument(
        width > 0 && width <= 1 && layers >= 0,
        "width=%s, layers=%s (expected 0 < width <= 1 and layers >= 0)",
        width,
        layers);
  }

  /** The units that are kept of so many; at least one. */
  public int unitsOf(int all) {
    return (int) Math.max(1, Math.round(width * all));
  }

  /**
   * The blocks that are kept of so many.
   *
   * @throws IllegalArgumentException if there are too few
   */
  public int layersOf(int all) {
    Require.argument(
        layers <= all, "core.layers = %s (expected at most the model's %s)", layers, all);
    return layers == 0 ? all : layers;
  }
}
