package org.estafette.algorithm.train;

import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;

/**
 * Where gradients come from; {@code estafette.inner.gradient.source} gives its name or its class.
 * Inner optimizers can use any source unless they {@linkplain InnerOptimizer#choosesGradients
 * choose gradients of their own}.
 */
@API(status = API.Status.STABLE)
public interface GradientSource extends MethodProvider {
  /**
   * Creates the gradient estimator.
   *
   * @return an optimizer whose steps only {@linkplain InnerOptimizer.Step#lossAndGradient
   *     estimate}; empty for the model's own gradients
   * @throws IllegalArgumentException if options contradict each other; the message should name them
   */
  Optional<PortableOptimizer> create(OptionValues options);

  /**
   * Whether it needs a model that {@linkplain
   * org.estafette.algorithm.model.Model#trainsWithoutBackwardPass learns without a backward pass}.
   */
  default boolean forwardOnly() {
    return false;
  }
}
