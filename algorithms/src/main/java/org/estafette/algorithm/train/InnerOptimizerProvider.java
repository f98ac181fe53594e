package org.estafette.algorithm.train;

import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.memory.Precision;

/** Creates an inner optimizer; {@code estafette.inner.optimizer} gives its name or its class. */
@API(status = API.Status.STABLE)
public interface InnerOptimizerProvider extends MethodProvider {
  /** Weight decay, an option of every built-in optimizer. */
  Option<Double> WEIGHT_DECAY =
      Option.number(
          "weight-decay",
          0.1,
          Range.within(0, 1000),
          "With adamw, nadam and muon decoupled and on matrices only, otherwise part of the"
              + " gradient.");

  /**
   * Creates the optimizer.
   *
   * @throws IllegalArgumentException if options contradict each other; the message should name them
   */
  InnerOptimizer create(OptionValues options);

  /**
   * The server's side, for optimizers whose synchronous rounds take several exchanges.
   *
   * @param length of all vectors
   */
  default Optional<RoundStages> stages(OptionValues options, long length, Precision precision) {
    return Optional.empty();
  }
}
