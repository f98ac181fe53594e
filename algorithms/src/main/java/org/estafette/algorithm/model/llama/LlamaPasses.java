package org.estafette.algorithm.model.llama;

import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.DecoderPasses;
import org.estafette.algorithm.model.FrozenProducts;
import org.estafette.algorithm.model.KeyValueCache;
import org.estafette.algorithm.model.PassShape;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.algorithm.model.TensorSlices;
import org.estafette.device.DecoderOps;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/** The passes of a model of the Llama family. */
final class LlamaPasses extends DecoderPasses<LlamaTensors> {
  private final DecoderOps ops;
  private final LlamaConfig config;
  private final boolean recompute;
  private final float epsilon;
  private final LlamaActivations a;
  private final Ends ends;

  /** The angles of each row of a pack. */
  private final DeviceVector rowAngles;

  /** For copies of tensors that are not adjacent. */
  private final DeviceVector parameterCopies;

  private final DeviceVector gradientCopies;

  LlamaPasses(
      Device device,
      LlamaConfig config,
      Layout layout,
      PassShape largest,
      boolean recompute,
      SliceAllocator allocator) {
    super(device, config, layout, largest, allocator);
    this.ops = device.decoder();
    this.config = config;
    this.recompute = recompute;
    this.epsilon = (float) config.epsilon();
    this.a = new LlamaActivations(device, config, largest, recompute, allocator);
    this.ends = new Ends(a.inputs, a.targets, a.norm, a.branch, a.dResidual, a.outputRows);
    this.rowAngles = allocator.next((long) largest.rows() * config.attention().headWidth());
    TensorSlices anywhere = new TensorSlices(layout, new DeviceVector(0, layout.length()), null);
    long copies = SliceAllocator.elements(c -> new LlamaTensors(config, anywhere, c));
    this.parameterCopies = allocator.next(copies);
    this.gradientCopies = allocator.next(copies);
  }

  @Override
  public void prepare() {
    int headWidth = config.attention().headWidth();
    int positions = (int) (a.angles.length() / headWidth);
    float[] angles = config.rotary().angles(positions, headWidth);
    device.upload(angles, 0, angles.length, a.angles);
  }

  @Override
  protected LlamaTensors tensors(TensorSlices at, boolean isGradient) {
    return new LlamaTensors(
        config, at, new SliceAllocator(isGradient ? gradientCopies : parameterCopies));
  }

  @Override
  protected Ends ends() {
    return ends;
  }

  @Override
  public double loss(Batch.Tokens tokens, int first, LlamaTensors p, PassShape shape) {
    read(tokens, first, p, shape);
    double loss = 0;
    for (int i = 0; i * a.outputRows < shape.rows(); i++) {
      int rows = Math.min(a.outputRows, shape.rows() - i * a.outputRows);
      loss += outputLoss(a.outputs[i].norm(), a.outputs[i].targets(), rows, p);
    }
    return loss;
  }

  @Override
  public double lossAndGradient(
      Batch.Tokens tokens,
      int first,
      LlamaTensors p,
      LlamaTensors g,
      PassShape shape,
      float scale,
      boolean add) {
    read(tokens, first, p, shape);
    double loss = 0;
    for (int i = 0; i * a.outputRows < shape.rows(); i++) {
      int rows = Math.min(a.outputRows, shape.rows() - i * a.outputRows);
      LlamaActivations.Output o = a.outputs[i];
      loss += outputBackward(o.norm(), o.targets(), o.dNorm(), rows, p, g, scale, add || i > 0);
    }
    backward(p, g, shape, add);
    return loss;
  }

  @Override
  protected double outputLoss(DeviceVector norm, DeviceVector targets, int rows, LlamaTensors p) {
    logits(norm, p, rows);
    return device.crossEntropy(a.logits, targets, rows, config.vocabulary());
  }

  @Override
  protected double outputBackward(
      DeviceVector norm,
      DeviceVector targets,
      DeviceVector dNorm,
      int rows,
      LlamaTensors p,
      LlamaTensors g,
      float scale,
      boolean add) {
    int c = config.width();
    int v = config.vocabulary();
    logits(norm, p, rows);
    double loss = device.crossEntropyBackward(a.logits, targets, rows, v, scale);
    if (g.at.frozen() == null) {
      device.multiply(true, false, v, c, rows, a.logits, norm, add, g.output);
    }
    device.multiply(false, false, rows, c, v, a.logits, p.output, false, dNorm);
    return loss;
  }

  private void logits(DeviceVector norm, LlamaTensors p, int rows) {
    device.multiply(
        false, true, rows, config.vocabulary(), config.width(), norm, p.output, false, a.logits);
  }

  @Override
  public void logits(
      int[] tokens,
      int from,
      LlamaTensors p,
      PassShape shape,
      @Nullable KeyValueCache cache,
      float[] into) {
    int count = shape.tokens();
    upload(tokens, from, count, a.inputs);
    forward(p, shape, cache);
    int width = config.width();
    logits(a.norm.slice((long) (count - 1) * width, width), p, 1);
    device.download(a.logits, into, config.vocabulary());
  }

  private void read(Batch.Tokens tokens, int first, LlamaTensors p, PassShape shape) {
    int from = first * tokens.length();
    upload(tokens.inputs(), from, shape.rows(), a.inputs);
    upload(tokens.targets(), from, shape.rows(), a.targets);
    forward(p, shape, null);
  }

  @Override
  protected void forward(LlamaTensors p, PassShape shape, @Nullable KeyValueCache cache) {
    int r = shape.rows();
    int c = config.width();
    LlamaActivations.Block first = a.blocks[0];
    ops.lookup(first.in, a.inputs, p.table, r, c);
    ops.rmsNorm(first.norm1, first.rstd1, first.in, p.blocks[0].norm1, r, c, epsilon);
    for (int l = 0; l < config.layers(); l++) {
      LlamaActivations.Block x = a.blocks[l];
      block(p.blocks[l], l, shape, cache);
      device.multiply(
          false, true, r, c, config.inner(), x.hidden, p.blocks[l].down, false, a.branch);
      addBias(a.branch, p.blocks[l].downBias, r, c);
      if (l + 1 < config.layers()) {
        LlamaActivations.Block next = a.blocks[l + 1];
        DeviceVector gamma = p.blocks[l + 1].norm1;
        ops.residualRmsNorm(
            next.norm1, next.in, next.rstd1, x.middle, a.branch, gamma, r, c, epsilon);
      } else {
        ops.residualRmsNorm(
            a.norm, a.residual, a.normRstd, x.middle, a.branch, p.norm, r, c, epsilon);
      }
    }
  }

  private void addBias(DeviceVector x, @Nullable DeviceVector bias, int rows, int width) {
    if (bias != null) {
      device.addBias(x, bias, rows, width);
    }
  }

  /** From a block's first norm to its SwiGLU: all that its gradient needs. */
  private void block(LlamaTensors.Block w, int l, PassShape shape, @Nullable KeyValueCache cache) {
    int r = shape.rows();
    int c = config.width();
    int inner = config.inner();
    LlamaConfig.Attention attention = config.attention();
    int inputs = attention.inputWidth();
    int headWidth = attention.headWidth();
    LlamaActivations.Block x = a.blocks[l];
    device.multiply(false, true, r, inputs, c, x.norm1, w.attention, false, x.qkv);
    addBias(x.qkv, w.attentionBias, r, inputs);
    if (w.queryNorm != null && w.keyNorm != null) {
      ops.headNorm(
          x.qkv,
          x.queries,
          x.queryRstd,
          w.queryNorm,
          r,
          inputs,
          attention.heads(),
          headWidth,
          epsilon);
      ops.headNorm(
          keysAndValues(x.qkv),
          x.keys,
          x.keyRstd,
          w.keyNorm,
          r,
          inputs,
          attention.keyHeads(),
          headWidth,
          epsilon);
    }
    int before = cache == null ? 0 : cache.tokens();
    DeviceVector angles =
        before == 0
            ? byPosition(a.angles, headWidth, rowAngles, shape)
            : a.angles.slice((long) before * headWidth, headWidth);
    int rotated = attention.heads() + attention.keyHeads();
    ops.rotate(x.qkv, angles, r, shape.tokens(), inputs, rotated, headWidth, false);
    if (cache == null) {
      attention(x.attended, x.kept, x.qkv, shape, l);
    } else {
      cache.attend(l, x.attended, x.kept, x.qkv, shape.block(l));
    }
    device.multiply(false, true, r, c, attention.width(), x.attended, w.out, false, a.branch);
    addBias(a.branch, w.outBias, r, c);
    ops.residualRmsNorm(x.norm2, x.middle, x.rstd2, x.in, a.branch, w.norm2, r, c, epsilon);
    device.multiply(false, true, r, 2 * inner, c, x.norm2, w.gates, false, x.gates);
    addBias(x.gates, w.gatesBias, r, 2 * inner);
    ops.swiGlu(x.hidden, x.gates, r, inner);
  }

  private DeviceVector keysAndValues(DeviceVector qkv) {
    int queries = config.attention().width();
    return qkv.slice(queries, qkv.length() - queries);
  }

  /** Starts from the gradients before the output layer, which have overwritten the branch. */
  @Override
  protected void backward(LlamaTensors p, LlamaTensors g, PassShape shape, boolean add) {
    int r = shape.rows();
    int c = config.width();
    ops.rmsNormBackward(a.dResidual, g.norm, a.branch, a.residual, a.normRstd, p.norm, r, c, false);
    for (int l = config.layers() - 1; l >= 0; l--) {
      LlamaActivations.Block x = a.blocks[l];
      if (recompute && l + 1 < config.layers()) {
        ops.rmsNorm(x.norm1, x.rstd1, x.in, p.blocks[l].norm1, r, c, epsilon);
        block(p.blocks[l], l, shape, null);
      }
      blockBackward(p.blocks[l], g.blocks[l], x, shape, l, g.at.frozen(), add);
    }
    if (g.at.frozen() == null) {
      ops.lookupBackward(g.table, a.inputs, a.dResidual, r, c);
    }
  }

  /** Computes a weight gradient or, if the model is frozen, reports the product instead. */
  private void matrixGradient(
      FrozenProducts.Matrices matrices,
      DeviceVector gradient,
      DeviceVector in,
      DeviceVector dOut,
      int rows,
      @Nullable FrozenProducts frozen,
      boolean add) {
    if (frozen == null) {
      int inputs = matrices.inputs();
      int outputs = (int) (gradient.length() / inputs);
      device.multiply(true, false, outputs, inputs, rows, dOut, in, add, gradient);
    } else {
      frozen.add(matrices, dOut, in, rows);
    }
  }

  private void biasGradient(@Nullable DeviceVector dBias, DeviceVector d, int rows, int width) {
    if (dBias != null) {
      device.biasGradient(dBias, d, rows, width);
    }
  }

  private void blockBackward(
      LlamaTensors.Block w,
      LlamaTensors.Block g,
      LlamaActivations.Block x,
      PassShape shape,
      int l,
      @Nullable FrozenProducts frozen,
      boolean add) {
    int r = shape.rows();
    int c = config.width();
    int inner = config.inner();
    biasGradient(g.downBias, a.dResidual, r, c);
    matrixGradient(w.downMatrix, g.down, x.hidden, a.dResidual, r, frozen, add);
    device.multiply(false, false, r, inner, c, a.dResidual, w.down, false, a.dHidden);
    ops.swiGluBackward(x.gates, a.dHidden, r, inner);
    biasGradient(g.gatesBias, x.gates, r, 2 * inner);
    matrixGradient(w.gatesMatrices, g.gates, x.norm2, x.gates, r, frozen, add);
    device.multiply(false, false, r, c, 2 * inner, x.gates, w.gates, false, a.branch);
    ops.rmsNormBackward(a.dResidual, g.norm2, a.branch, x.middle, x.rstd2, w.norm2, r, c, true);

    int attended = config.attention().width();
    int inputs = config.attention().inputWidth();
    biasGradient(g.outBias, a.dResidual, r, c);
    matrixGradient(w.outMatrix, g.out, x.attended, a.dResidual, r, frozen, add);
    device.multiply(false, false, r, attended, c, a.dResidual, w.out, false, a.dAttended);
    attentionBackward(a.dQkv, a.dAttended, x.attended, x.kept, x.qkv, a.scratch, shape, l);
    headsBackward(w, g, x, shape);
    biasGradient(g.attentionBias, a.dQkv, r, inputs);
    matrixGradient(w.attentionMatrices, g.attention, x.norm1, a.dQkv, r, frozen, add);
    if (frozen != null && l == 0) {
      return;
    }
    device.multiply(false, false, r, c, inputs, a.dQkv, w.attention, false, a.branch);
    ops.rmsNormBackward(a.dResidual, g.norm1, a.branch, x.in, x.rstd1, w.norm1, r, c, true);
  }

  /** Backpropagates through the rotation and the norms of queries and keys. */
  private void headsBackward(
      LlamaTensors.Block w, LlamaTensors.Block g, LlamaActivations.Block x, PassShape shape) {
    int r = shape.rows();
    LlamaConfig.Attention attention = config.attention();
    int inputs = attention.inputWidth();
    int headWidth = attention.headWidth();
    int rotated = attention.heads() + attention.keyHeads();
    DeviceVector angles = byPosition(a.angles, headWidth, rowAngles, shape);
    ops.rotate(a.dQkv, angles, r, shape.tokens(), inputs, rotated, headWidth, true);
    if (w.queryNorm != null && g.queryNorm != null && w.keyNorm != null && g.keyNorm != null) {
      ops.headNormBackward(
          a.dQkv,
          g.queryNorm,
          x.queries,
          x.queryRstd,
          w.queryNorm,
          r,
          inputs,
          attention.heads(),
          headWidth);
      ops.headNormBackward(
          keysAndValues(a.dQkv),
          g.keyNorm,
          x.keys,
          x.keyRstd,
          w.keyNorm,
          r,
          inputs,
          attention.keyHeads(),
          headWidth);
    }
  }
}
