package org.estafette.algorithm.model;

import java.util.function.ObjDoubleConsumer;
import org.apiguardian.api.API;
import org.estafette.algorithm.data.Batch;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Coverage;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/**
 * A differentiable model: parameters are one flat vector, a batch gives a loss and a flat gradient.
 * Its activations are sized for one batch shape and live in memory that the caller provides ({@link
 * #memory}) or that it allocates itself. Not thread-safe.
 */
@API(status = API.Status.STABLE)
public interface Model extends AutoCloseable {
  /** The tensors of the parameters. */
  Layout layout();

  /** Fills {@code parameters} with this model's initial values, decided by {@code seed} alone. */
  void initialize(Float32Vector parameters, long seed);

  /**
   * Mean loss over the batch, in nats, and its gradient.
   *
   * @param parameters read
   * @param gradient overwritten with ∂loss/∂parameters; padding stays zero
   * @return the mean loss
   */
  double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient);

  /**
   * Reports named figures of the training batch that was just computed, such as a reward or one
   * part of the loss. A run shows the mean of each over a round, in which batches count by their
   * {@link #terms}; NaN and infinity do not count. There may be 16 names, each a letter and at most
   * 39 more letters, digits or {@code _ . / -}. This is called in every step, so it should not
   * allocate.
   */
  default void reportFigures(ObjDoubleConsumer<String> figures) {}

  /** Whether the model supports {@link #forwardGradient}. */
  default boolean trainsWithoutBackwardPass() {
    return false;
  }

  /**
   * The mean loss, and the gradients of layer-local losses: each layer's output is compared with a
   * fixed random projection of the labels, so that there is no backward pass.
   *
   * @param gradient overwritten
   * @throws UnsupportedOperationException unless {@link #trainsWithoutBackwardPass} is true
   */
  default double forwardGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    throw new UnsupportedOperationException(
        getClass().getName() + " supports only backpropagation");
  }

  /** Mean loss over the batch, in nats, without a gradient. */
  double loss(Batch batch, DeviceVector parameters);

  /** The loss and, for classifiers, the accuracy. By default there is only the loss. */
  default Score score(Batch batch, DeviceVector parameters) {
    return Score.of(loss(batch, parameters));
  }

  /**
   * Whether the model also takes batches with fewer samples or shorter sequences than it was made
   * for. Otherwise the end of a text that fills no sequence cannot be evaluated, and a slow worker
   * cannot train on a part of a batch.
   */
  default boolean acceptsSmallerBatches() {
    return false;
  }

  /**
   * Whether the model understands the marks of {@link Batch.Tokens}, which chats need. Its loss is
   * then the mean over the {@link Batch#counted counted} targets; without any, loss and gradient
   * are 0.
   */
  default boolean readsExamples() {
    return false;
  }

  /**
   * The number of terms of which the batch's loss is the mean. A step or a validation of several
   * batches weighs each by it.
   */
  default int terms(Batch batch) {
    return readsExamples() ? batch.counted() : batch.tokens();
  }

  /**
   * The parameters that a worker trains with this model; it never changes. The trainer leaves the
   * others bit-identical and does not push them, and the server averages each parameter over the
   * workers that cover it.
   */
  default Coverage coverage() {
    return Coverage.ALL;
  }

  /** The {@link #coverage()} of a round on that shard, if shards differ in what they can teach. */
  default Coverage coverage(int shard) {
    return coverage();
  }

  /** Memory for its activations; by default the model allocates its own. */
  default ModelMemory memory() {
    return ModelMemory.ITS_OWN;
  }

  /** Releases what the model allocated itself. */
  @Override
  void close();
}
