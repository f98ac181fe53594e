package org.estafette.algorithm.model;

/**
 * The result of evaluating a model.
 *
 * @param loss mean loss, in nats
 * @param accuracy share of the samples that are classified correctly; NaN if the model does not
 *     classify
 */
public record Score(double loss, double accuracy) {
  public static Score of(double loss) {
    return new Score(loss, Double.NaN);
  }

  public boolean classifies() {
    return !Double.isNaN(accuracy);
  }
}
