package org.estafette.algorithm.model;

import java.util.Arrays;
import java.util.Objects;
import org.estafette.device.Cancellation;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/** The passes of a GPT. */
final class GptPasses extends DecoderPasses {
  private final GptConfig config;
  private final boolean recompute;
  private final GptLayers layers;
  private final GptActivations a;
  private final int[] positions;

  /** R ints: 0, 1, 2, … */
  private final DeviceVector rowNumbers;

  GptPasses(
      Device device,
      GptConfig config,
      DecoderWeights weights,
      PassShape largest,
      boolean recompute,
      SliceAllocator allocator) {
    super(device, config, weights, largest, allocator);
    this.config = config;
    this.recompute = recompute;
    this.layers = new GptLayers(config, weights);
    this.a =
        new GptActivations(
            device, config, layers, largest, norm, weights.hasGradients(), recompute, allocator);
    this.positions = new int[largest.rows()];
    this.rowNumbers = allocator.shared("rowNumbers", largest.rows());
  }

  @Override
  protected void prepare() {
    Arrays.setAll(positions, r -> r);
    device.upload(positions, 0, positions.length, rowNumbers);
  }

  @Override
  protected Linear output() {
    return Objects.requireNonNull(layers.output);
  }

  @Override
  protected Ends ends() {
    return new Ends(a.blocks[range.first()].in, a.dResidual);
  }

  @Override
  protected void forward(PassShape shape, @Nullable KeyValueCache cache) {
    int last = range.end() - 1;
    if (layers.tables != null) {
      embed(layers.tables, shape, cache == null ? 0 : cache.tokens());
    }
    firstNorm(range.first(), shape.rows());
    for (int l = range.first(); l <= last; l++) {
      Cancellation.check();
      GptLayers.Block w = layers.blocks[l];
      GptActivations.Block x = a.blocks[l];
      int rows = rowsAfterAttention(l, shape);
      block(l, shape, cache);
      w.down.forward(x.hidden, branch, rows);
      if (l < last) {
        GptActivations.Block next = a.blocks[l + 1];
        join(next.norm1, next.in, x.middle, w.downBias, layers.blocks[l + 1].norm1, rows);
      } else if (layers.norm == null) {
        device.add(norm.slice(0, (long) rows * config.width()), x.middle, branch);
        device.addBias(norm, w.downBias.values(), rows, config.width());
      } else {
        join(a.last, a.residual, x.middle, w.downBias, layers.norm, rows);
      }
    }
  }

  /**
   * @param before the number of cached tokens
   */
  private void embed(GptLayers.Tables tables, PassShape shape, int before) {
    int rows = shape.rows();
    if (shape.pack == null) {
      for (int r = 0; r < rows; r++) {
        positions[r] = before + r % shape.tokens();
      }
      device.upload(positions, 0, rows, a.positions);
    }
    tables.tokens().forward(inputs, norm, rows);
    tables.positions().forward(positions(shape), branch, rows);
    device.embedding(a.blocks[0].in, rowNumbers, norm, branch, rows, rows, config.width());
  }

  private DeviceVector positions(PassShape shape) {
    return shape.pack == null ? a.positions : shape.pack.positions();
  }

  private void firstNorm(int l, int rows) {
    GptLayers.Norm w = layers.blocks[l].norm1;
    GptActivations.Normed x = a.blocks[l].norm1;
    device.layerNorm(
        x.out(),
        x.mean(),
        x.rstd(),
        a.blocks[l].in,
        w.gamma().values(),
        w.beta().values(),
        rows,
        config.width());
  }

  /** sum = in + branch + bias; x = its norm. */
  private void join(
      GptActivations.Normed x,
      DeviceVector sum,
      DeviceVector in,
      Weight bias,
      GptLayers.Norm w,
      int rows) {
    device.residualLayerNorm(
        x.out(),
        sum,
        x.mean(),
        x.rstd(),
        in,
        branch,
        bias.values(),
        w.gamma().values(),
        w.beta().values(),
        rows,
        config.width());
  }

  /** From a block's first norm to its GELU: all that its gradient needs. */
  private void block(int l, PassShape shape, @Nullable KeyValueCache cache) {
    int c = config.width();
    GptLayers.Block w = layers.blocks[l];
    GptActivations.Block x = a.blocks[l];
    w.attention.forward(x.norm1.out(), x.qkv, shape.rows());
    device.addBias(x.qkv, w.attentionBias.values(), shape.rows(), 3 * c);
    if (cache == null) {
      attention(x.attended, x.kept, x.qkv, shape, l);
    } else {
      cache.attend(l, x.attended, x.kept, x.qkv, shape.block(l));
    }

    int r = rowsAfterAttention(l, shape);
    DeviceVector attended = selects(l) ? select(a.selected, x.attended, c) : x.attended;
    DeviceVector in = selects(l) ? select(a.residual, x.in, c) : x.in;
    w.projection.forward(attended, branch, r);
    join(x.norm2, x.middle, in, w.projectionBias, w.norm2, r);
    w.up.forward(x.norm2.out(), x.up, r);
    device.biasGelu(x.hidden, x.up, w.upBias.values(), r, config.inner());
  }

  @Override
  protected void backward(PassShape shape) {
    int last = config.layers() - 1;
    if (layers.norm != null) {
      normBackward(a.last, a.residual, layers.norm, rowsAfterAttention(last, shape), false);
    }
    for (int l = range.end() - 1; l >= range.first() && layers.blocks[l].isReached; l--) {
      Cancellation.check();
      if (recompute && l < last) {
        firstNorm(l, shape.rows());
        block(l, shape, null);
      }
      networkBackward(layers.blocks[l], a.blocks[l], rowsAfterAttention(l, shape));
      if (layers.blocks[l].trainsBeforeNetwork) {
        attentionBranchBackward(layers.blocks[l], a.blocks[l], l, shape);
      }
    }
    if (layers.tables != null && layers.trainsTables) {
      layers.tables.tokens().backward(inputs, a.dResidual, shape.rows());
      layers.tables.positions().backward(positions(shape), a.dResidual, shape.rows());
    }
  }

  private void networkBackward(GptLayers.Block w, GptActivations.Block x, int r) {
    biasGradient(w.downBias, a.dResidual, r, config.width());
    w.down.backward(x.hidden, a.dResidual, a.dHidden, r);
    device.biasGeluBackward(a.dHidden, w.upBias.gradient(), x.up, r, config.inner());
    w.up.backward(x.norm2.out(), a.dHidden, w.trainsBeforeNetwork ? branch : null, r);
    if (w.trainsBeforeNetwork) {
      normBackward(x.norm2, x.middle, w.norm2, r, true);
    }
  }

  private void attentionBranchBackward(
      GptLayers.Block w, GptActivations.Block x, int l, PassShape shape) {
    int c = config.width();
    int after = rowsAfterAttention(l, shape);
    biasGradient(w.projectionBias, a.dResidual, after, c);
    if (selects(l)) {
      w.projection.backward(a.selected, a.dResidual, a.selected, after);
      selectBackward(branch, a.selected, c);
      device.copy(a.dResidual, a.residual);
      selectBackward(a.dResidual, a.residual, c);
    } else {
      w.projection.backward(x.attended, a.dResidual, branch, after);
    }
    int r = shape.rows();
    attentionBackward(a.dQkv, branch, x.attended, x.kept, x.qkv, a.scratch, shape, l);
    biasGradient(w.attentionBias, a.dQkv, r, 3 * c);
    w.attention.backward(x.norm1.out(), a.dQkv, w.trainsBeforeAttention ? branch : null, r);
    if (w.trainsBeforeAttention) {
      normBackward(x.norm1, x.in, w.norm1, r, true);
    }
  }

  /** From the gradient of a norm's output, in {@link #branch}, to that of the residual stream. */
  private void normBackward(
      GptActivations.Normed x, DeviceVector in, GptLayers.Norm w, int rows, boolean accumulate) {
    device.layerNormBackward(
        a.dResidual,
        w.gamma().gradient(),
        w.beta().gradient(),
        branch,
        in,
        x.mean(),
        x.rstd(),
        w.gamma().values(),
        rows,
        config.width(),
        accumulate);
  }
}
