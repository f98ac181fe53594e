package org.estafette.training.exchange;

import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.train.Measurement;
import org.estafette.algorithm.train.Scorer;
import org.estafette.memory.Float32Vector;
import org.estafette.training.checkpoint.CompositeWriter;
import org.estafette.training.checkpoint.StoredCheckpoint;

/**
 * Saves and scores a model that consists of several, each with the run's layout. A server holds it
 * as a {@link ModelState}, in place of one vector.
 */
public interface CompositeModel {
  /** The writer that saves the state in a checkpoint. */
  CompositeWriter writer(ModelState state);

  /**
   * The state in a checkpoint, which is read when it is asked for.
   *
   * @param names maps the names of the model's tensors to those in the files
   * @throws IOException if the checkpoint is not one of this model
   */
  ModelState read(StoredCheckpoint checkpoint, UnaryOperator<String> names) throws IOException;

  /** Copies the parameters of the model that continues a text with this beginning. */
  void parametersFor(int[] prompt, ModelState state, Float32Vector into);

  /**
   * Measures the validation batches from {@code from} to just before {@code to}.
   *
   * @param batch of the scorer's size; overwritten
   * @param parameters room for those of one model; overwritten
   * @param load gives the scorer what {@code parameters} holds
   */
  List<Measurement> measure(
      ModelState state,
      Scorer scorer,
      Batch batch,
      Float32Vector parameters,
      Runnable load,
      int from,
      int to);
}
