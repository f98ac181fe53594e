package org.estafette.methods.flow;

import java.util.Arrays;
import org.estafette.notice.Require;

/** z = w ⊙ x + b: an affine layer with a diagonal matrix, such as Glow's activation norm. */
public record Scaling(double[] weight, double[] bias) implements FlowLayer, FlowLayer.Pass {

  /**
   * The arrays are not copied.
   *
   * @throws IllegalArgumentException if a scale is 0, or the lengths differ
   */
  public Scaling {
    Require.argument(
        weight.length == bias.length,
        "%s scales with %s biases (expected one for each scale)",
        weight.length,
        bias.length);
    if (Arrays.stream(weight).anyMatch(w -> w == 0)) {
      throw new IllegalArgumentException("a scale of 0 (expected none: it cannot be undone)");
    }
  }

  @Override
  public int width() {
    return weight.length;
  }

  @Override
  public Pass newPass() {
    return this;
  }

  @Override
  public void encode(double[] row) {
    for (int i = 0; i < row.length; i++) {
      row[i] = weight[i] * row[i] + bias[i];
    }
  }

  @Override
  public void encode(double[] row, double[] gradient) {
    encode(row);
    for (int i = 0; i < row.length; i++) {
      gradient[i] /= weight[i];
    }
  }

  @Override
  public void decode(double[] row) {
    for (int i = 0; i < row.length; i++) {
      row[i] = (row[i] - bias[i]) / weight[i];
    }
  }
}
