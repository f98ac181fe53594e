package org.estafette.methods.transform;

/** The losses of some rows as functions of their features, with the model and labels fixed. */
@FunctionalInterface
public interface InputLoss {
  /**
   * The gradient of each row's own loss.
   *
   * @param rows [B][D]
   * @param into [B][D]; overwritten
   */
  void gradient(double[][] rows, double[][] into);
}
