package org.estafette.algorithm.model.llama;

import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.InitialValues;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.device.Device;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;

/**
 * A decoder of the Llama family (Touvron et al., 2023): blocks of causal attention with rotary
 * positions and a SwiGLU network, each preceded by an RMS norm; softmax over the vocabulary. {@link
 * LlamaVariant} says what other families change.
 */
public final class Llama extends Decoder {
  private static final double DEVIATION = 0.02;

  private final LlamaConfig config;

  /** Allocates nothing on the device. */
  public Llama(Device device, LlamaConfig config, TextLimits limits) {
    super(
        device,
        config,
        limits,
        (weights, largest, allocator) ->
            new LlamaPasses(device, config, weights, largest, limits.recompute(), allocator));
    this.config = config;
  }

  /**
   * Matrices are normal with standard deviation 0.02, those into the residual stream 0.02/√(2L);
   * norms multiply by 1, biases are 0.
   */
  @Override
  public void initialize(Float32Vector parameters, long seed) {
    parameters.fill(0);
    double residual = DEVIATION / Math.sqrt(2.0 * config.layers());
    for (TensorSpec tensor : layout().tensors()) {
      String name = tensor.name();
      if (tensor.shape().size() > 1) {
        boolean intoResidual = name.endsWith("o_proj.weight") || name.endsWith("down_proj.weight");
        InitialValues.normal(parameters, layout(), name, intoResidual ? residual : DEVIATION, seed);
      } else if (name.endsWith(".weight")) {
        InitialValues.constant(parameters, layout(), name, config.variant().zeroCentered() ? 0 : 1);
      }
    }
  }
}
