package org.estafette.algorithm.reward;

import java.util.Map;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;

/**
 * A model that learns from the rewards of its own answers. A training batch only stands for its
 * step, whose problems the {@link Rollouts} know. Validation has the model's own loss.
 */
public final class PolicyModel extends LossModel {
  private final Policy policy;
  private final Grpo method;
  private final Rollouts rollouts;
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
    this(
        model,
        new DecoderPolicy(device, FrozenModels.decoder(model).orElseThrow(), method, reference),
        method,
        rollouts);
  }

  /** The same for a model that another engine computes. */
  public PolicyModel(Model model, Policy policy, Grpo method, Rollouts rollouts) {
    super(model);
    this.policy = policy;
    this.method = method;
    this.rollouts = rollouts;
  }

  /** See {@link Rollouts#beginRound}. */
  public void beginSteps(long end) {
    rollouts.beginRound(end);
  }

  @Override
  public void beginBatch(int shard, long step) {
    this.shard = shard;
    this.step = step;
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    Rollouts.Step collected = rollouts.collect(policy.sampler(parameters), shard, step);
    counted =
        collected.groups().stream().filter(method::learnsFrom).mapToInt(Group::answerTokens).sum();
    figures = collected.figures();
    return policy.lossAndGradient(collected.groups(), parameters, gradient);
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
