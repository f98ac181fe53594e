package org.estafette.training.engine.torch;

import java.lang.foreign.MemorySegment;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.reward.Turns;
import org.estafette.algorithm.train.StepLoss;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/**
 * A replica as a CPU {@link Model}, for validation and for optimizers that only Java has.
 *
 * @param replica closed with this
 * @param sendsParameters false if the replica already has those that every call names
 */
record TorchModel(Replica replica, Layout layout, TorchObjective objective, boolean sendsParameters)
    implements Model {

  @Override
  public void initialize(Float32Vector parameters, long seed) {
    throw new UnsupportedOperationException("the run makes the initial parameters, and no engine");
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    return with(parameters)
        .gradient(new StepInput.Examples((Batch.Tokens) batch), onHost(gradient));
  }

  @Override
  public double loss(Batch batch, DeviceVector parameters) {
    return score(batch, parameters).loss();
  }

  @Override
  public Score score(Batch batch, DeviceVector parameters) {
    return with(parameters).score((Batch.Tokens) batch);
  }

  /** Draws with the values that these parameters have by then. */
  Sampler sampler(DeviceVector parameters, int vocabulary) {
    return (draws, temperature, stops, listener) ->
        with(parameters).sampler(vocabulary).sample(draws, temperature, stops, listener);
  }

  StepLoss lossOf(Turns turns) {
    return (parameters, gradient) ->
        with(parameters).gradient(new StepInput.Answers(turns), onHost(gradient));
  }

  private Replica with(DeviceVector parameters) {
    if (sendsParameters) {
      replica.put(onHost(parameters));
    }
    return replica;
  }

  @SuppressWarnings("restricted") // The CPU's addresses are those of this process.
  private static Float32Vector onHost(DeviceVector vector) {
    return Float32Vector.wrap(
        MemorySegment.ofAddress(vector.address()).reinterpret(Float.BYTES * vector.length()));
  }

  @Override
  public boolean acceptsSmallerBatches() {
    return true;
  }

  @Override
  public boolean readsExamples() {
    return true;
  }

  @Override
  public int terms(Batch batch) {
    return objective.terms(batch);
  }

  @Override
  public void close() {
    replica.close();
  }
}
