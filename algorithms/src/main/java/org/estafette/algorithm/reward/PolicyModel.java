package org.estafette.algorithm.reward;

import java.util.Map;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;

/**
 * A built-in decoder that learns from the rewards of its own answers. A training batch only stands
 * for its step, whose problems the {@link Rollouts} know. Validation has the decoder's own loss.
 */
public final class PolicyModel extends LossModel {
  private final Device device;
  private final Decoder decoder;
  private final Grpo method;
  private final Rollouts rollouts;
  private final Supplier<Float32Vector> reference;
  private int shard;
  private long step;
  private int counted;
  private Map<String, Double> figures = Map.of();

  /**
   * @param model a built-in decoder, with or without adapters; closed with this one
   * @param reference the parameters that the run began with; only a KL term asks for them
   */
  public PolicyModel(
      Model model,
      Device device,
      Grpo method,
      Rollouts rollouts,
      Supplier<Float32Vector> reference) {
    super(model);
    this.device = device;
    this.decoder = FrozenModels.decoder(model).orElseThrow();
    this.method = method;
    this.rollouts = rollouts;
    this.reference = reference;
  }

  @Override
  public void beginBatch(int shard, long step) {
    this.shard = shard;
    this.step = step;
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    Rollouts.Step collected = rollouts.collect(new Generator(decoder, parameters), shard, step);
    GrpoStep loss = new GrpoStep(device, decoder, method, collected.groups());
    counted = loss.counted();
    figures = collected.figures();
    double[][] ofReference =
        method.beta() > 0 ? ofReference(loss, parameters, gradient) : new double[0][];
    return loss.lossAndGradient(ofReference, parameters, gradient);
  }

  /** The reference takes no memory on the device: the trained parameters wait in the gradient. */
  private double[][] ofReference(GrpoStep loss, DeviceVector parameters, DeviceVector gradient) {
    device.copy(parameters, gradient);
    try {
      device.upload(reference.get(), parameters);
      return loss.logProbabilities(parameters);
    } finally {
      device.copy(gradient, parameters);
      device.fill(gradient, 0); // No pass writes the padding between tensors.
    }
  }

  @Override
  public double loss(Batch batch, DeviceVector parameters) {
    return model().loss(batch, parameters);
  }

  /** The tokens of the latest step's groups that had a gradient. */
  public int counted() {
    return counted;
  }

  /** What the latest step reports on its answers. */
  public Map<String, Double> figures() {
    return figures;
  }
}
