package org.estafette.algorithm.loss;

import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.Float32Vector;

/** Creates a loss; {@code estafette.loss.kind} gives its name or its class. */
@API(status = API.Status.STABLE)
public interface LossProvider extends MethodProvider {
  /**
   * What a loss is made from. It is the same on every node, and after a run is resumed.
   *
   * @param dataset fills the batches
   * @param seed of the run, for all randomness
   * @param initialParameters reads the parameters that the run began with. Each call reads them
   *     anew, and a node that has no copy of their files fails
   */
  record Request(
      Dataset dataset,
      long seed,
      Supplier<Float32Vector> initialParameters,
      OptionValues options) {}

  /**
   * The loss; called once on every node.
   *
   * @throws IllegalArgumentException if it does not suit the data, or options conflict
   */
  Loss create(Request request);

  /**
   * Whether it learns from preferences, and from nothing else. In their batches, sequence 2r packs
   * chosen answers and sequence 2r + 1 the rejected ones, in the same order.
   */
  default boolean comparesPairs() {
    return false;
  }

  /**
   * Whether a worker's loss depends on the data of other workers, which a protection of that data
   * rules out.
   */
  default boolean readsOtherShards() {
    return false;
  }

  /** The default learning rate for fine-tuning, as a share of that for cross-entropy. */
  default double shareOfRate() {
    return 1;
  }
}
