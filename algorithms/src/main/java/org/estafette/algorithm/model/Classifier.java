package org.estafette.algorithm.model;

import org.apiguardian.api.API;
import org.estafette.algorithm.data.Batch;
import org.estafette.device.DeviceVector;

/**
 * A model of rows whose last layer is linear: logits = features·Wᵀ + b. It shows that layer to
 * losses which need more than the cross-entropy.
 *
 * <p>A batch may go through the model in several parts. The vectors of a part are row-major, may be
 * longer than its rows, and are valid only during the call.
 */
@API(status = API.Status.STABLE)
public interface Classifier extends Model {
  /** The number of classes, and of logits in a row. */
  int classes();

  /** The features of a row that the last layer reads. */
  int featureWidth();

  /** The most rows of a batch; fewer are accepted. */
  int maxRows();

  /** Copies W, as classes × featureWidth. */
  void classWeights(DeviceVector parameters, float[] into);

  /** A forward pass. */
  void read(Batch.Rows batch, DeviceVector parameters, Reader reader);

  /**
   * A forward and a backward pass for another loss.
   *
   * @param gradient the loss's gradient is added to it
   * @return the sum of what the head returned for the parts
   */
  double addGradient(Batch.Rows batch, DeviceVector parameters, DeviceVector gradient, Head head);

  /** The part of its own loss that depends only on the parameters, such as a ridge. */
  default double penalty(DeviceVector parameters) {
    return 0;
  }

  /** Adds the gradient of the {@link #penalty}. */
  default void addPenaltyGradient(DeviceVector parameters, DeviceVector gradient) {}

  /** Receives the results of a forward pass. */
  @FunctionalInterface
  interface Reader {
    /** Gets that many rows of the batch, beginning with row {@code from}. */
    void read(int from, int rows, DeviceVector features, DeviceVector logits);
  }

  /** A loss as a function of the features and the logits. */
  @FunctionalInterface
  interface Head {
    /**
     * The loss of that many rows, beginning with row {@code from}.
     *
     * @param logits to be replaced with the loss's gradient with respect to them
     * @param labels those of these rows, as ints
     */
    double backward(
        int from, int rows, DeviceVector features, DeviceVector logits, DeviceVector labels);

    /**
     * Adds what the features of the same rows contribute other than through the logits. Not called
     * if no parameter lies below them.
     */
    default void addFeatureGradient(int from, int rows, DeviceVector featureGradient) {}
  }
}
