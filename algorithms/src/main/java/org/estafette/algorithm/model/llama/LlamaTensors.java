package org.estafette.algorithm.model.llama;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.model.DecoderTensors;
import org.estafette.algorithm.model.FrozenProducts;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.algorithm.model.TensorSlices;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/** The slices of one flat vector of parameters or gradients. */
final class LlamaTensors extends DecoderTensors {
  final DeviceVector table;
  final Block[] blocks;
  final DeviceVector norm;

  /** [vocabulary, width]: the output matrix, which may be the token table. */
  final DeviceVector output;

  private final List<JoinedTensors> joined = new ArrayList<>();

  /**
   * @param allocator for copies of tensors that are not adjacent
   */
  LlamaTensors(LlamaConfig config, TensorSlices at, SliceAllocator allocator) {
    super(at, t -> isAccumulated(t, config));
    table = at.of(LlamaNames.TABLE);
    blocks = new Block[config.layers()];
    for (int l = 0; l < blocks.length; l++) {
      blocks[l] = new Block(config, new LlamaNames(l), allocator);
    }
    norm = at.of(LlamaNames.NORM);
    output = config.tied() ? table : at.of(LlamaNames.HEAD);
  }

  /** A token table that is also the output matrix is written by the batch's first pass. */
  private static boolean isAccumulated(TensorSpec t, LlamaConfig config) {
    return t.shape().size() == 1 || (t.name().equals(LlamaNames.TABLE) && !config.tied());
  }

  @Override
  protected void gather(Device device) {
    for (int i = 0; i < joined.size(); i++) {
      joined.get(i).gather(device);
    }
  }

  @Override
  protected void scatter(Device device) {
    for (int i = 0; i < joined.size(); i++) {
      joined.get(i).scatter(device);
    }
  }

  /** One transformer block. Biases and norms that the model does not have are null. */
  final class Block {
    final DeviceVector norm1;

    /** [inputWidth, width]: queries, keys, values. */
    final DeviceVector attention;

    final @Nullable DeviceVector attentionBias;
    final @Nullable DeviceVector queryNorm;
    final @Nullable DeviceVector keyNorm;

    /** [width, heads·headWidth]. */
    final DeviceVector out;

    final @Nullable DeviceVector outBias;
    final DeviceVector norm2;

    /** [2·inner, width]: the gate projection, then the up projection. */
    final DeviceVector gates;

    final @Nullable DeviceVector gatesBias;

    /** [width, inner]. */
    final DeviceVector down;

    final @Nullable DeviceVector downBias;
    final FrozenProducts.Matrices attentionMatrices;
    final FrozenProducts.Matrices outMatrix;
    final FrozenProducts.Matrices gatesMatrices;
    final FrozenProducts.Matrices downMatrix;

    private Block(LlamaConfig config, LlamaNames n, SliceAllocator allocator) {
      LlamaConfig.Attention a = config.attention();
      String q = "self_attn.q_proj";
      String k = "self_attn.k_proj";
      String v = "self_attn.v_proj";
      String o = "self_attn.o_proj";
      String gate = "mlp.gate_proj";
      String up = "mlp.up_proj";
      norm1 = at.of(n.weight("input_layernorm"));
      attention = join(allocator, n.weight(q), n.weight(k), n.weight(v));
      attentionBias = a.bias() ? join(allocator, n.bias(q), n.bias(k), n.bias(v)) : null;
      queryNorm = slice(a.normed(), n.weight("self_attn.q_norm"));
      keyNorm = slice(a.normed(), n.weight("self_attn.k_norm"));
      out = at.of(n.weight(o));
      outBias = slice(a.outBias(), n.bias(o));
      norm2 = at.of(n.weight("post_attention_layernorm"));
      gates = join(allocator, n.weight(gate), n.weight(up));
      gatesBias = config.innerBias() ? join(allocator, n.bias(gate), n.bias(up)) : null;
      down = at.of(n.weight("mlp.down_proj"));
      downBias = slice(config.innerBias(), n.bias("mlp.down_proj"));
      int width = config.width();
      int inner = config.inner();
      attentionMatrices =
          new FrozenProducts.Matrices(
              List.of(n.weight(q), n.weight(k), n.weight(v)),
              List.of(a.width(), a.keyWidth(), a.keyWidth()),
              width);
      outMatrix = FrozenProducts.Matrices.of(n.weight(o), width, a.width());
      gatesMatrices =
          new FrozenProducts.Matrices(
              List.of(n.weight(gate), n.weight(up)), List.of(inner, inner), width);
      downMatrix = FrozenProducts.Matrices.of(n.weight("mlp.down_proj"), width, inner);
    }

    private DeviceVector join(SliceAllocator allocator, String... names) {
      JoinedTensors tensors = JoinedTensors.of(at, allocator, names);
      joined.add(tensors);
      return tensors.all;
    }

    private @Nullable DeviceVector slice(boolean present, String name) {
      return present ? at.of(name) : null;
    }
  }
}
