package org.estafette.algorithm.model;

import org.estafette.device.DeviceVector;
import org.estafette.memory.TensorSpec;

/** The slices of one flat vector of parameters or gradients. */
final class GptTensors extends DecoderTensors {
  final DeviceVector tokenTable;
  final DeviceVector positionTable;
  final Block[] blocks;
  final DeviceVector normGamma;
  final DeviceVector normBeta;

  private final DeviceVector output;

  GptTensors(GptConfig config, TensorSlices at) {
    super(at, t -> isAccumulated(t, config));
    tokenTable = at.of("wte.weight");
    positionTable = at.of("wpe.weight");
    blocks = new Block[config.layers()];
    for (int l = 0; l < blocks.length; l++) {
      blocks[l] = new Block(config, "h." + l + ".");
    }
    normGamma = at.of("ln_f.weight");
    normBeta = at.of("ln_f.bias");
    output = config.tied() ? tokenTable : at.of("lm_head.weight");
  }

  @Override
  protected DeviceVector output() {
    return output;
  }

  /**
   * Biases, norms and the tables that are looked up. A token table that is also the output matrix
   * is one of the matrices, which the batch's first pass writes.
   */
  private static boolean isAccumulated(TensorSpec t, GptConfig config) {
    return t.shape().size() == 1
        || t.name().equals("wpe.weight")
        || (t.name().equals("wte.weight") && !config.tied());
  }

  /** One transformer block. */
  final class Block {
    final DeviceVector gamma1;
    final DeviceVector beta1;
    final DeviceVector attention;
    final DeviceVector attentionBias;
    final DeviceVector projection;
    final DeviceVector projectionBias;
    final DeviceVector gamma2;
    final DeviceVector beta2;
    final DeviceVector up;
    final DeviceVector upBias;
    final DeviceVector down;
    final DeviceVector downBias;
    final FrozenProducts.Matrices attentionMatrix;
    final FrozenProducts.Matrices projectionMatrix;
    final FrozenProducts.Matrices upMatrix;
    final FrozenProducts.Matrices downMatrix;

    private Block(GptConfig config, String prefix) {
      int c = config.width();
      int inner = config.inner();
      gamma1 = at.of(prefix + "ln_1.weight");
      beta1 = at.of(prefix + "ln_1.bias");
      attention = at.of(prefix + "attn.c_attn.weight");
      attentionBias = at.of(prefix + "attn.c_attn.bias");
      projection = at.of(prefix + "attn.c_proj.weight");
      projectionBias = at.of(prefix + "attn.c_proj.bias");
      gamma2 = at.of(prefix + "ln_2.weight");
      beta2 = at.of(prefix + "ln_2.bias");
      up = at.of(prefix + "mlp.c_fc.weight");
      upBias = at.of(prefix + "mlp.c_fc.bias");
      down = at.of(prefix + "mlp.c_proj.weight");
      downBias = at.of(prefix + "mlp.c_proj.bias");
      attentionMatrix = FrozenProducts.Matrices.of(prefix + "attn.c_attn.weight", 3 * c, c);
      projectionMatrix = FrozenProducts.Matrices.of(prefix + "attn.c_proj.weight", c, c);
      upMatrix = FrozenProducts.Matrices.of(prefix + "mlp.c_fc.weight", inner, c);
      downMatrix = FrozenProducts.Matrices.of(prefix + "mlp.c_proj.weight", c, inner);
    }
  }
}
