package org.estafette.algorithm.loss;

import java.util.function.ObjDoubleConsumer;
import org.apiguardian.api.API;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelMemory;
import org.estafette.algorithm.model.Score;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Coverage;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/**
 * A model with another loss. Subclasses compute that loss and its gradient. Validation and all else
 * stay the model's own unless they override it.
 *
 * <p>A subclass may call the model inside on any batch that it can read. If it needs vectors on the
 * device, it declares them in {@code memory()}, where the memory check counts them. If its loss is
 * not a mean over tokens or rows, it says in {@code terms} over how many things it is.
 */
@API(status = API.Status.STABLE)
public abstract class LossModel implements Model {
  private final Model model;

  /**
   * @param model closed with this one
   */
  protected LossModel(Model model) {
    this.model = model;
  }

  /** The model with its own loss, which also generates text. */
  public final Model model() {
    return model;
  }

  /**
   * Called before the first step of each round.
   *
   * @param parameters those from which the round starts; only to be read, and only during the call
   */
  public void beginRound(DeviceVector parameters) {}

  /**
   * Says which training batch the next calls get. A loss that derives its random choices from this
   * and the seed repeats them in a resumed run. An optimizer may return to a batch.
   *
   * @param step steps taken on that shard before
   */
  public void beginBatch(int shard, long step) {}

  @Override
  public Layout layout() {
    return model.layout();
  }

  @Override
  public void initialize(Float32Vector parameters, long seed) {
    model.initialize(parameters, seed);
  }

  @Override
  public Score score(Batch batch, DeviceVector parameters) {
    return model.score(batch, parameters);
  }

  @Override
  public void reportFigures(ObjDoubleConsumer<String> figures) {
    model.reportFigures(figures);
  }

  @Override
  public boolean acceptsSmallerBatches() {
    return model.acceptsSmallerBatches();
  }

  @Override
  public boolean readsExamples() {
    return model.readsExamples();
  }

  @Override
  public int terms(Batch batch) {
    return model.terms(batch);
  }

  @Override
  public Coverage coverage() {
    return model.coverage();
  }

  @Override
  public Coverage coverage(int shard) {
    return model.coverage(shard);
  }

  @Override
  public ModelMemory memory() {
    return model.memory();
  }

  @Override
  public void close() {
    model.close();
  }
}
