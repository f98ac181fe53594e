package org.estafette.algorithm.model;

import org.estafette.algorithm.data.Batch;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/** The passes of a GPT. */
final class GptPasses extends DecoderPasses<GptTensors> {
  private final GptConfig config;
  private final boolean recompute;
  private final GptActivations a;
  private final Ends ends;

  GptPasses(
      Device device,
      GptConfig config,
      Layout layout,
      PassShape largest,
      boolean recompute,
      SliceAllocator allocator) {
    super(device, config, layout, largest, allocator);
    this.config = config;
    this.recompute = recompute;
    this.a = new GptActivations(device, config, largest.block(0), recompute, allocator);
    this.ends =
        new Ends(a.inputs, a.targets, a.norm, a.branch, a.dResidual, a.logits, largest.rows());
  }

  @Override
  protected GptTensors tensors(TensorSlices at, boolean isGradient) {
    return new GptTensors(config, at);
  }

  @Override
  protected Ends ends() {
    return ends;
  }

  @Override
  public double loss(Batch.Tokens tokens, int first, GptTensors p, PassShape shape) {
    read(tokens, first, p, shape);
    return outputLoss(a.norm, a.targets, shape.rows(), p);
  }

  @Override
  public double lossAndGradient(
      Batch.Tokens tokens,
      int first,
      GptTensors p,
      GptTensors g,
      PassShape shape,
      float scale,
      boolean add) {
    read(tokens, first, p, shape);
    double loss = outputBackward(a.norm, a.targets, a.branch, shape.rows(), p, g, scale, add);
    backward(p, g, shape, add);
    return loss;
  }

  @Override
  protected void forward(GptTensors p, PassShape shape, @Nullable KeyValueCache cache) {
    int r = shape.rows();
    int c = config.width();
    GptActivations.Block first = a.blocks[0];
    DeviceVector positions =
        cache == null || cache.tokens() == 0
            ? byPosition(p.positionTable, c, a.branch, shape)
            : p.positionTable.slice((long) cache.tokens() * c, c);
    device.embedding(first.in, a.inputs, p.tokenTable, positions, r, shape.tokens(), c);
    GptTensors.Block w = p.blocks[0];
    device.layerNorm(first.norm1, first.mean1, first.rstd1, first.in, w.gamma1, w.beta1, r, c);
    for (int l = 0; l < config.layers(); l++) {
      block(p.blocks[l], l, shape, cache);
      finishBlock(p, l, shape);
    }
  }

  /** From a block's first norm to its GELU: all that its gradient needs. */
  private void block(GptTensors.Block w, int l, PassShape shape, @Nullable KeyValueCache cache) {
    int r = shape.rows();
    int c = config.width();
    int inner = config.inner();
    GptActivations.Block x = a.blocks[l];
    device.multiply(false, false, r, 3 * c, c, x.norm1, w.attention, false, x.qkv);
    device.addBias(x.qkv, w.attentionBias, r, 3 * c);
    if (cache == null) {
      attention(x.attended, x.kept, x.qkv, shape, l);
    } else {
      cache.attend(l, x.attended, x.kept, x.qkv, shape.block(l));
    }
    device.multiply(false, false, r, c, c, x.attended, w.projection, false, a.branch);
    device.residualLayerNorm(
        x.norm2,
        x.middle,
        x.mean2,
        x.rstd2,
        x.in,
        a.branch,
        w.projectionBias,
        w.gamma2,
        w.beta2,
        r,
        c);
    device.multiply(false, false, r, inner, c, x.norm2, w.up, false, x.up);
    device.biasGelu(x.hidden, x.up, w.upBias, r, inner);
  }

  /** From a block's GELU to the next block's first norm, or to the final norm. */
  private void finishBlock(GptTensors p, int l, PassShape shape) {
    int r = shape.rows();
    int c = config.width();
    int inner = config.inner();
    GptTensors.Block w = p.blocks[l];
    GptActivations.Block x = a.blocks[l];
    device.multiply(false, false, r, c, inner, x.hidden, w.down, false, a.branch);
    if (l + 1 < config.layers()) {
      GptTensors.Block nextWeights = p.blocks[l + 1];
      GptActivations.Block next = a.blocks[l + 1];
      device.residualLayerNorm(
          next.norm1,
          next.in,
          next.mean1,
          next.rstd1,
          x.middle,
          a.branch,
          w.downBias,
          nextWeights.gamma1,
          nextWeights.beta1,
          r,
          c);
    } else {
      device.residualLayerNorm(
          a.norm,
          a.residual,
          a.normMean,
          a.normRstd,
          x.middle,
          a.branch,
          w.downBias,
          p.normGamma,
          p.normBeta,
          r,
          c);
    }
  }

  @Override
  protected void backward(GptTensors p, GptTensors g, PassShape shape, boolean add) {
    int r = shape.rows();
    int c = config.width();
    device.layerNormBackward(
        a.dResidual,
        g.normGamma,
        g.normBeta,
        a.branch,
        a.residual,
        a.normMean,
        a.normRstd,
        p.normGamma,
        r,
        c,
        false);
    for (int l = config.layers() - 1; l >= 0; l--) {
      GptTensors.Block w = p.blocks[l];
      GptActivations.Block x = a.blocks[l];
      if (recompute && l + 1 < config.layers()) {
        device.layerNorm(x.norm1, x.mean1, x.rstd1, x.in, w.gamma1, w.beta1, r, c);
        block(w, l, shape, null);
      }
      blockBackward(w, g.blocks[l], x, shape, g.at.frozen(), add);
    }
    if (g.at.frozen() == null) {
      embeddingBackward(g, shape);
    }
  }

  private void embeddingBackward(GptTensors g, PassShape shape) {
    int r = shape.rows();
    int c = config.width();
    if (shape.pack == null) {
      device.embeddingBackward(
          g.tokenTable, g.positionTable, a.inputs, a.dResidual, r, shape.tokens(), c);
    } else {
      device.decoder().lookupBackward(g.tokenTable, a.inputs, a.dResidual, r, c);
      device.decoder().lookupBackward(g.positionTable, shape.pack.positions(), a.dResidual, r, c);
    }
  }

  /** Computes a weight gradient or, if the model is frozen, reports the product instead. */
  private void matrixGradient(
      FrozenProducts.Matrices matrix,
      DeviceVector gradient,
      DeviceVector in,
      DeviceVector dOut,
      int rows,
      @Nullable FrozenProducts frozen,
      boolean add) {
    if (frozen == null) {
      int outputs = matrix.outputs().getFirst();
      device.multiply(true, false, matrix.inputs(), outputs, rows, in, dOut, add, gradient);
    } else {
      frozen.add(matrix, dOut, in, rows);
    }
  }

  private void blockBackward(
      GptTensors.Block w,
      GptTensors.Block g,
      GptActivations.Block x,
      PassShape shape,
      @Nullable FrozenProducts frozen,
      boolean add) {
    int r = shape.rows();
    int c = config.width();
    int inner = config.inner();
    device.biasGradient(g.downBias, a.dResidual, r, c);
    matrixGradient(w.downMatrix, g.down, x.hidden, a.dResidual, r, frozen, add);
    device.multiply(false, true, r, inner, c, a.dResidual, w.down, false, a.dHidden);
    device.biasGeluBackward(a.dHidden, g.upBias, x.up, r, inner);
    matrixGradient(w.upMatrix, g.up, x.norm2, a.dHidden, r, frozen, add);
    device.multiply(false, true, r, c, inner, a.dHidden, w.up, false, a.branch);
    device.layerNormBackward(
        a.dResidual, g.gamma2, g.beta2, a.branch, x.middle, x.mean2, x.rstd2, w.gamma2, r, c, true);

    device.biasGradient(g.projectionBias, a.dResidual, r, c);
    matrixGradient(w.projectionMatrix, g.projection, x.attended, a.dResidual, r, frozen, add);
    device.multiply(false, true, r, c, c, a.dResidual, w.projection, false, a.branch);
    attentionBackward(a.dQkv, a.branch, x.attended, x.kept, x.qkv, a.scratch, shape, 0);
    device.biasGradient(g.attentionBias, a.dQkv, r, 3 * c);
    matrixGradient(w.attentionMatrix, g.attention, x.norm1, a.dQkv, r, frozen, add);
    if (frozen != null && x == a.blocks[0]) {
      return;
    }
    device.multiply(false, true, r, c, 3 * c, a.dQkv, w.attention, false, a.branch);
    device.layerNormBackward(
        a.dResidual, g.gamma1, g.beta1, a.branch, x.in, x.mean1, x.rstd1, w.gamma1, r, c, true);
  }
}
