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

  private final DeviceVector output;

  private final List<JoinedTensors> joined = new ArrayList<>();

  /** The zero-centered weights of norms; empty for gradients, which the offset does not change. */
  private final List<Centered> centered = new ArrayList<>();

  private final boolean addsOne;

  /** A norm's stored weights, and the factors 1 + weight that it multiplies by. */
  private record Centered(DeviceVector weights, DeviceVector factors) {}

  /**
   * @param allocator for copies of tensors that are not adjacent, and for the factors of norms
   */
  LlamaTensors(LlamaConfig config, TensorSlices at, boolean isGradient, SliceAllocator allocator) {
    super(at, t -> isAccumulated(t, config));
    addsOne = config.variant().zeroCentered() && !isGradient;
    table = at.of(LlamaNames.TABLE);
    blocks = new Block[config.layers()];
    for (int l = 0; l < blocks.length; l++) {
      blocks[l] = new Block(config, new LlamaNames(config, l), allocator);
    }
    norm = factors(LlamaNames.NORM, allocator);
    output = config.tied() ? table : at.of(LlamaNames.HEAD);
  }

  @Override
  protected DeviceVector output() {
    return output;
  }

  private DeviceVector factors(String norm, SliceAllocator allocator) {
    DeviceVector weights = at.of(norm);
    if (!addsOne) {
      return weights;
    }
    DeviceVector factors = allocator.next(weights.length());
    centered.add(new Centered(weights, factors));
    return factors;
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
    for (int i = 0; i < centered.size(); i++) {
      Centered each = centered.get(i);
      device.fill(each.factors, 1);
      device.axpy(1, each.weights, each.factors);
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
    /** The norms before attention and before the network. */
    final @Nullable DeviceVector norm1;

    final @Nullable DeviceVector norm2;

    /** The norms after them. */
    final @Nullable DeviceVector postNorm1;

    final @Nullable DeviceVector postNorm2;

    /** [inputWidth, width]: queries, keys, values. */
    final DeviceVector attention;

    final @Nullable DeviceVector attentionBias;
    final @Nullable DeviceVector queryNorm;
    final @Nullable DeviceVector keyNorm;

    /** [width, heads·headWidth]. */
    final DeviceVector out;

    final @Nullable DeviceVector outBias;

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
      attentionMatrices = n.attention();
      outMatrix = n.out();
      gatesMatrices = n.gates();
      downMatrix = n.down();
      attention = join(attentionMatrices.names(), allocator);
      attentionBias = biases(a.bias(), attentionMatrices, allocator);
      out = join(outMatrix.names(), allocator);
      outBias = biases(a.outBias(), outMatrix, allocator);
      gates = join(gatesMatrices.names(), allocator);
      gatesBias = biases(config.innerBias(), gatesMatrices, allocator);
      down = join(downMatrix.names(), allocator);
      downBias = biases(config.innerBias(), downMatrix, allocator);
      queryNorm = norm(n.queryNorm(), allocator);
      keyNorm = norm(n.keyNorm(), allocator);
      norm1 = norm(n.beforeAttention(), allocator);
      postNorm1 = norm(n.afterAttention(), allocator);
      norm2 = norm(n.beforeNetwork(), allocator);
      postNorm2 = norm(n.afterNetwork(), allocator);
    }

    private DeviceVector join(List<String> names, SliceAllocator allocator) {
      JoinedTensors tensors = JoinedTensors.of(at, allocator, names.toArray(String[]::new));
      joined.add(tensors);
      return tensors.all;
    }

    private @Nullable DeviceVector biases(
        boolean present, FrozenProducts.Matrices matrices, SliceAllocator allocator) {
      return present
          ? join(matrices.names().stream().map(LlamaNames::bias).toList(), allocator)
          : null;
    }

    private @Nullable DeviceVector norm(@Nullable String name, SliceAllocator allocator) {
      return name == null ? null : factors(name, allocator);
    }
  }
}
