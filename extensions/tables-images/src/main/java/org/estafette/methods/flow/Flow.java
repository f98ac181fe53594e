package org.estafette.methods.flow;

import java.util.List;

/**
 * An exactly invertible map z = F(x) of rows to latent vectors of the same width. Immutable, so all
 * workers of a node share one.
 *
 * @param layers in the order in which they encode; at least one
 */
public record Flow(List<FlowLayer> layers) {
  /**
   * @throws IllegalArgumentException if there is no layer, or their widths differ
   */
  public Flow {
    layers = List.copyOf(layers);
    if (layers.stream().map(FlowLayer::width).distinct().count() != 1) {
      throw new IllegalArgumentException(
          "layers of the widths "
              + layers.stream().map(FlowLayer::width).toList()
              + " (expected at least one layer, and one width)");
    }
  }

  /** The features of a row, D. */
  public int width() {
    return layers.getFirst().width();
  }

  public FlowLayer.Pass newPass() {
    FlowLayer.Pass[] passes =
        layers.stream().map(FlowLayer::newPass).toArray(FlowLayer.Pass[]::new);
    return new FlowLayer.Pass() {
      @Override
      public void encode(double[] row) {
        for (FlowLayer.Pass pass : passes) {
          pass.encode(row);
        }
      }

      @Override
      public void decode(double[] row) {
        for (int i = passes.length - 1; i >= 0; i--) {
          passes[i].decode(row);
        }
      }

      @Override
      public void encode(double[] row, double[] gradient) {
        for (FlowLayer.Pass pass : passes) {
          pass.encode(row, gradient);
        }
      }
    };
  }
}
