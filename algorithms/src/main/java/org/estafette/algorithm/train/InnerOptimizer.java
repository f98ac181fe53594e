package org.estafette.algorithm.train;

import java.util.List;
import org.apiguardian.api.API;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/**
 * Turns a worker's gradients into steps. Learning rates come from the {@link LearningRate}; the
 * step count starts at 1, and restarts when the moments are reset.
 */
@API(status = API.Status.STABLE)
public interface InnerOptimizer {
  /** Number of vectors, as long as the parameters, that it keeps between steps. */
  int moments();

  /**
   * Prepares steps on a worker's vectors. Called once, so that slices are created once and steps
   * allocate nothing.
   *
   * @param layout of the vectors
   * @param x the parameters, changed by each step
   * @param gradient may be overwritten
   * @param moments as many as {@link #moments} returns, initially 0
   */
  Step on(
      Device device, Layout layout, DeviceVector x, DeviceVector gradient, DeviceVector[] moments);

  /** How the size of its steps depends on the learning rate. */
  default StepScale stepScale() {
    return StepScale.UNKNOWN;
  }

  /** Steps between updates of a parameter; 1 if all are updated at every step. */
  default int period() {
    return 1;
  }

  /**
   * Whether steps take gradients at parameters or batches of their own choice, which only
   * backpropagation gives; see {@link GradientSource}.
   */
  default boolean choosesGradients() {
    return false;
  }

  /** Elements of workspace that steps need in addition to the moments. It is not saved. */
  default long workspace(Layout layout) {
    return 0;
  }

  /** Vectors that its steps keep in main memory if the device has memory of its own. */
  default int hostCopies() {
    return 0;
  }

  /**
   * Prepares steps that need a workspace, or evaluate other parameters or batches. See {@link
   * PortableOptimizer}.
   *
   * @param work {@link #workspace} elements
   * @param losses evaluates this worker's loss
   */
  default Step on(
      Device device,
      Layout layout,
      DeviceVector x,
      DeviceVector gradient,
      DeviceVector[] moments,
      DeviceVector work,
      Losses losses) {
    return on(device, layout, x, gradient, moments);
  }

  /**
   * Prepares steps in float64, for small tasks with exactly reproducible numbers. Without a layout,
   * all elements are treated the same.
   */
  Step inFloat64(Float64Vector x, Float64Vector gradient, List<FlatVector> moments);

  /** Prepares steps in float64, for optimizers that treat tensors differently. */
  default Step inFloat64(
      Layout layout, Float64Vector x, Float64Vector gradient, List<FlatVector> moments) {
    return inFloat64(x, gradient, moments);
  }

  /**
   * Prepares steps in float64, for optimizers that evaluate other parameters or batches.
   *
   * @param layout null if all elements are to be treated the same
   */
  default Step inFloat64(
      @Nullable Layout layout,
      Float64Vector x,
      Float64Vector gradient,
      List<FlatVector> moments,
      Losses losses) {
    return layout == null
        ? inFloat64(x, gradient, moments)
        : inFloat64(layout, x, gradient, moments);
  }

  /** One step along the latest gradient. */
  @FunctionalInterface
  interface Step {
    /** Called before the first step of a round, when the parameters are those it starts from. */
    default void beginRound() {}

    /** Called after the last step of a round, before the parameters are compared with the start. */
    default void endRound() {}

    /**
     * For optimizers whose rounds take several exchanges with the server: one exchange in place of
     * the order's steps. The parameters x are what the server has sent; the answer is left in the
     * gradient.
     *
     * @return what was done, with the token count ignored; null to take the order's steps as usual,
     *     from the current x
     */
    default @Nullable TrainedRound exchange(TrainOrder order) {
      return null;
    }

    /** Whether {@link #lossAndGradient} takes the place of the model's gradient. */
    default boolean estimates() {
      return false;
    }

    /**
     * Writes the next step's gradient: an estimate, see {@link GradientSource}, or one computed on
     * batches that the optimizer chooses.
     *
     * @param step number of the step, from 1
     * @return the loss
     */
    default double lossAndGradient(long step) {
      throw new IllegalStateException("no estimate (expected only if estimates() is true)");
    }

    /**
     * Scalar state to save with the moments, which the step changes in place: initially 0, and
     * again when the moments are reset.
     */
    default double[] numbers() {
      return NONE;
    }

    /** No scalar state. */
    double[] NONE = {};

    /**
     * Updates the parameters and moments.
     *
     * @param rate learning rate
     * @param step number of the step, from 1
     * @param gradientScale factor on the gradient, below 1 if it is clipped
     */
    void apply(double rate, long step, double gradientScale);
  }
}
