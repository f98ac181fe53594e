package org.estafette.methods.flow;

/** An invertible layer of a {@link Flow}. Immutable. */
public interface FlowLayer {
  /** The features of a row, D. */
  int width();

  Pass newPass();

  /** Maps one row at a time, in place, and allocates nothing. */
  interface Pass {
    /** x becomes z. */
    void encode(double[] row);

    /** z becomes x. */
    void decode(double[] row);

    /**
     * x becomes z, and ∂loss/∂x becomes ∂loss/∂z. This is the backward pass of {@link #decode},
     * which needs no stored activations because the layer is invertible.
     */
    void encode(double[] row, double[] gradient);
  }
}
