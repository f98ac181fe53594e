package org.estafette.algorithm.model.llama;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.model.AddedGradients;
import org.estafette.algorithm.model.FrozenProducts;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.algorithm.model.TensorSlices;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/** The slices of one flat vector of parameters or gradients, cut once. */
final class LlamaTensors {
  final TensorSlices at;
  final DeviceVector table;
  final Block[] blocks;
  final DeviceVector norm;

  /** [vocabulary, width]: the output matrix, which may be the token table. */
  final DeviceVector output;

  private final List<JoinedTensors> joined = new ArrayList<>();

  private final AddedGradients added;

  /**
   * @param room for copies of tensors that do not lie side by side
   */
  LlamaTensors(LlamaConfig config, TensorSlices at, SliceAllocator room) {
    this.at = at;
    table = at.of(LlamaNames.TABLE);
    blocks = new Block[config.layers()];
    for (int l = 0; l < blocks.length; l++) {
      blocks[l] = new Block(config, new LlamaNames(l), room);
    }
    norm = at.of(LlamaNames.NORM);
    output = config.tied() ? table : at.of(LlamaNames.HEAD);
    added = new AddedGradients(at, t -> isAdded(t, config));
  }

  /** A token table that is also the output matrix is written by the batch's first pass. */
  private static boolean isAdded(TensorSpec t, LlamaConfig config) {
    return t.shape().size() == 1 || (t.name().equals(LlamaNames.TABLE) && !config.tied());
  }

  /** Zeroes what a batch's gradients are added to; the matrices are left alone. */
  void clear(Device device) {
    added.clear(device);
    gather(device);
  }

  /** Must precede the use of a vector that may have changed. */
  void gather(Device device) {
    for (int i = 0; i < joined.size(); i++) {
      joined.get(i).gather(device);
    }
  }

  /** Must follow the last change. */
  void scatter(Device device) {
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

    /** [2·inner, width]: gates, then the others. */
    final DeviceVector gates;

    final @Nullable DeviceVector gatesBias;

    /** [width, inner]. */
    final DeviceVector down;

    final @Nullable DeviceVector downBias;
    final FrozenProducts.Matrices attentionMatrices;
    final FrozenProducts.Matrices outMatrix;
    final FrozenProducts.Matrices gatesMatrices;
    final FrozenProducts.Matrices downMatrix;

    private Block(LlamaConfig config, LlamaNames n, SliceAllocator room) {
      LlamaConfig.Attention a = config.attention();
      String q = "self_attn.q_proj";
      String k = "self_attn.k_proj";
      String v = "self_attn.v_proj";
      String o = "self_attn.o_proj";
      String gate = "mlp.gate_proj";
      String up = "mlp.up_proj";
      norm1 = at.of(n.weight("input_layernorm"));
      attention = join(room, n.weight(q), n.weight(k), n.weight(v));
      attentionBias = a.bias() ? join(room, n.bias(q), n.bias(k), n.bias(v)) : null;
      queryNorm = slice(a.normed(), n.weight("self_attn.q_norm"));
      keyNorm = slice(a.normed(), n.weight("self_attn.k_norm"));
      out = at.of(n.weight(o));
      outBias = slice(a.outBias(), n.bias(o));
      norm2 = at.of(n.weight("post_attention_layernorm"));
      gates = join(room, n.weight(gate), n.weight(up));
      gatesBias = config.innerBias() ? join(room, n.bias(gate), n.bias(up)) : null;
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

    private DeviceVector join(SliceAllocator room, String... names) {
      JoinedTensors tensors = JoinedTensors.of(at, room, names);
      joined.add(tensors);
      return tensors.all;
    }

    private @Nullable DeviceVector slice(boolean there, String name) {
      return there ? at.of(name) : null;
    }
  }
}
