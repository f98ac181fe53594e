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

/** The passes of a model like Llama. */
final class LlamaPasses extends DecoderPasses<LlamaTensors> {
  private final DecoderOps ops;
  private final LlamaConfig config;
  private final boolean recompute;
  private final float epsilon;
  private final LlamaVariant.Scales scales;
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
    this.scales = config.variant().scales();
    this.a = new LlamaActivations(device, config, largest, recompute, allocator);
    this.ends =
        new Ends(a.inputs, a.targets, a.norm, a.branch, a.dResidual, a.logits, a.outputRows);
    this.rowAngles = allocator.next((long) largest.rows() * a.angles.width);
    TensorSlices anywhere = new TensorSlices(layout, new DeviceVector(0, layout.length()), null);
    long copies = SliceAllocator.elements(c -> new LlamaTensors(config, anywhere, false, c));
    this.parameterCopies = allocator.next(copies);
    this.gradientCopies = allocator.next(copies);
  }

  @Override
  public void prepare() {
    a.angles.upload(device);
  }

  @Override
  protected LlamaTensors tensors(TensorSlices at, boolean isGradient) {
    return new LlamaTensors(
        config, at, isGradient, new SliceAllocator(isGradient ? gradientCopies : parameterCopies));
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
  protected void forward(LlamaTensors p, PassShape shape, @Nullable KeyValueCache cache) {
    int r = shape.rows();
    int c = config.width();
    LlamaActivations.Block first = a.blocks[0];
    ops.lookup(first.in, a.inputs, p.table, r, c);
    scale(first.in, r, scales.embedding());
    firstNorm(p.blocks[0], first, r);
    for (int l = 0; l < config.layers(); l++) {
      LlamaActivations.Block x = a.blocks[l];
      block(p.blocks[l], l, shape, cache);
      networkBranch(p.blocks[l], x, r);
      if (l + 1 < config.layers()) {
        LlamaActivations.Block next = a.blocks[l + 1];
        join(next.norm1, next.in, next.rstd1, x.middle, p.blocks[l + 1].norm1, r);
      } else {
        join(a.norm, a.residual, a.normRstd, x.middle, p.norm, r);
      }
    }
    // The input of the output layer is smaller than the logits.
    scale(a.norm, r, scales.logits());
  }

  /** The first rows of an R×C matrix. */
  private DeviceVector firstRows(DeviceVector x, int rows) {
    return x.slice(0, (long) rows * config.width());
  }

  private void scale(DeviceVector x, int rows, double factor) {
    if (factor != 1) {
      device.scale(firstRows(x, rows), (float) factor);
    }
  }

  private void firstNorm(LlamaTensors.Block w, LlamaActivations.Block x, int rows) {
    if (w.norm1 != null) {
      ops.rmsNorm(x.norm1, x.rstd1, x.in, w.norm1, rows, config.width(), epsilon);
    }
  }

  /** sum = in + branch; out = its norm, if there is one. */
  private void join(
      DeviceVector out,
      DeviceVector sum,
      DeviceVector rstd,
      DeviceVector in,
      @Nullable DeviceVector gamma,
      int rows) {
    if (gamma == null) {
      device.add(firstRows(sum, rows), in, a.branch);
    } else {
      ops.residualRmsNorm(out, sum, rstd, in, a.branch, gamma, rows, config.width(), epsilon);
    }
  }

  private void networkBranch(LlamaTensors.Block w, LlamaActivations.Block x, int rows) {
    branch(x.hidden, config.inner(), w.down, w.downBias, w.postNorm2, x.post2, rows);
  }

  /** The end of a branch: its last matrix, and any norm and factor after that. */
  private void branch(
      DeviceVector in,
      int inputs,
      DeviceVector matrix,
      @Nullable DeviceVector bias,
      @Nullable DeviceVector gamma,
      LlamaActivations.PostNorm post,
      int rows) {
    int c = config.width();
    DeviceVector product = gamma == null ? a.branch : post.in();
    device.multiply(false, true, rows, c, inputs, in, matrix, false, product);
    addBias(product, bias, rows, c);
    if (gamma != null) {
      ops.rmsNorm(a.branch, post.rstd(), product, gamma, rows, c, epsilon);
    }
    scale(a.branch, rows, scales.branches());
  }

  private void addBias(DeviceVector x, @Nullable DeviceVector bias, int rows, int width) {
    if (bias != null) {
      device.addBias(x, bias, rows, width);
    }
  }

  /** From a block's first norm to its gated unit. */
  private void block(LlamaTensors.Block w, int l, PassShape shape, @Nullable KeyValueCache cache) {
    int r = shape.rows();
    int c = config.width();
    int inner = config.inner();
    LlamaConfig.Attention attention = config.attention();
    int inputs = attention.inputWidth();
    LlamaActivations.Block x = a.blocks[l];
    device.multiply(false, true, r, inputs, c, x.norm1, w.attention, false, x.qkv);
    addBias(x.qkv, w.attentionBias, r, inputs);
    if (w.queryNorm != null && w.keyNorm != null) {
      int q = config.queryNormWidth();
      int k = config.keyNormWidth();
      ops.headNorm(
          x.qkv, x.queries, x.queryRstd, w.queryNorm, r, inputs, attention.width() / q, q, epsilon);
      ops.headNorm(
          keysAndValues(x.qkv),
          x.keys,
          x.keyRstd,
          w.keyNorm,
          r,
          inputs,
          attention.keyWidth() / k,
          k,
          epsilon);
    }
    rotate(x.qkv, l, shape, cache == null ? 0 : cache.tokens(), false);
    if (cache == null) {
      attention(x.attended, x.kept, x.qkv, shape, l);
    } else {
      cache.attend(l, x.attended, x.kept, x.qkv, shape.block(l));
    }
    branch(x.attended, attention.width(), w.out, w.outBias, w.postNorm1, x.post1, r);
    join(x.norm2, x.middle, x.rstd2, x.in, w.norm2, r);
    device.multiply(false, true, r, 2 * inner, c, x.norm2, w.gates, false, x.gates);
    addBias(x.gates, w.gatesBias, r, 2 * inner);
    switch (config.variant().gate()) {
      case SILU -> ops.swiGlu(x.hidden, x.gates, r, inner);
      case GELU -> ops.geGlu(x.hidden, x.gates, r, inner);
    }
  }

  /**
   * Rotates queries and keys, or their gradients back.
   *
   * @param before the number of cached tokens
   */
  private void rotate(DeviceVector qkv, int l, PassShape shape, int before, boolean back) {
    DeviceVector table = a.angles.of(l);
    if (table == null) {
      return;
    }
    int width = a.angles.width;
    DeviceVector angles =
        before == 0
            ? byPosition(table, width, rowAngles, shape)
            : a.angles.lastRow(table, before + 1);
    LlamaConfig.Attention attention = config.attention();
    int heads = attention.heads() + attention.keyHeads();
    int inputs = attention.inputWidth();
    if (width == attention.headWidth()) {
      ops.rotate(qkv, angles, shape.rows(), shape.tokens(), inputs, heads, width, back);
      return;
    }
    // The rotated parts of the heads are not adjacent.
    for (int h = 0; h < heads; h++) {
      long from = (long) h * attention.headWidth();
      DeviceVector head = qkv.slice(from, qkv.length() - from);
      ops.rotate(head, angles, shape.rows(), shape.tokens(), inputs, 1, width, back);
    }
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
    scale(a.branch, r, scales.logits());
    ops.rmsNormBackward(a.dResidual, g.norm, a.branch, a.residual, a.normRstd, p.norm, r, c, false);
    for (int l = config.layers() - 1; l >= 0; l--) {
      LlamaActivations.Block x = a.blocks[l];
      if (recompute && l + 1 < config.layers()) {
        firstNorm(p.blocks[l], x, r);
        block(p.blocks[l], l, shape, null);
        if (p.blocks[l].postNorm2 != null) {
          networkBranch(p.blocks[l], x, r);
        }
      }
      blockBackward(p.blocks[l], g.blocks[l], x, shape, l, g.at.frozen(), add);
    }
    if (g.at.frozen() == null) {
      scale(a.dResidual, r, scales.embedding());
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
    DeviceVector dDown = branchBackward(w.postNorm2, g.postNorm2, x.post2, r);
    biasGradient(g.downBias, dDown, r, c);
    matrixGradient(w.downMatrix, g.down, x.hidden, dDown, r, frozen, add);
    device.multiply(false, false, r, inner, c, dDown, w.down, false, a.dHidden);
    ops.swiGluBackward(x.gates, a.dHidden, r, inner);
    biasGradient(g.gatesBias, x.gates, r, 2 * inner);
    matrixGradient(w.gatesMatrices, g.gates, x.norm2, x.gates, r, frozen, add);
    device.multiply(false, false, r, c, 2 * inner, x.gates, w.gates, false, a.branch);
    joinBackward(x.middle, x.rstd2, w.norm2, g.norm2, r);

    int attended = config.attention().width();
    int inputs = config.attention().inputWidth();
    DeviceVector dOut = branchBackward(w.postNorm1, g.postNorm1, x.post1, r);
    biasGradient(g.outBias, dOut, r, c);
    matrixGradient(w.outMatrix, g.out, x.attended, dOut, r, frozen, add);
    device.multiply(false, false, r, attended, c, dOut, w.out, false, a.dAttended);
    attentionBackward(a.dQkv, a.dAttended, x.attended, x.kept, x.qkv, a.scratch, shape, l);
    rotate(a.dQkv, l, shape, 0, true);
    headNormsBackward(w, g, x, r);
    biasGradient(g.attentionBias, a.dQkv, r, inputs);
    matrixGradient(w.attentionMatrices, g.attention, x.norm1, a.dQkv, r, frozen, add);
    if (frozen != null && l == 0) {
      return;
    }
    device.multiply(false, false, r, c, inputs, a.dQkv, w.attention, false, a.branch);
    joinBackward(x.in, x.rstd1, w.norm1, g.norm1, r);
  }

  /** The gradient of a {@link #branch}'s last product, from that of the residual stream. */
  private DeviceVector branchBackward(
      @Nullable DeviceVector gamma,
      @Nullable DeviceVector dGamma,
      LlamaActivations.PostNorm post,
      int rows) {
    DeviceVector d = a.dResidual;
    if (scales.branches() != 1) {
      device.copy(d, firstRows(a.branch, rows));
      d = a.branch;
      scale(d, rows, scales.branches());
    }
    if (gamma == null || dGamma == null) {
      return d;
    }
    ops.rmsNormBackward(
        a.dBranch, dGamma, d, post.in(), post.rstd(), gamma, rows, config.width(), false);
    return a.dBranch;
  }

  /** Adds the gradient of a branch's input to that of the residual stream, through any norm. */
  private void joinBackward(
      DeviceVector sum,
      DeviceVector rstd,
      @Nullable DeviceVector gamma,
      @Nullable DeviceVector dGamma,
      int rows) {
    if (gamma == null || dGamma == null) {
      device.axpy(1, a.branch, firstRows(a.dResidual, rows));
    } else {
      ops.rmsNormBackward(
          a.dResidual, dGamma, a.branch, sum, rstd, gamma, rows, config.width(), true);
    }
  }

  /** Backpropagates through the norms of queries and keys. */
  private void headNormsBackward(
      LlamaTensors.Block w, LlamaTensors.Block g, LlamaActivations.Block x, int r) {
    if (w.queryNorm != null && g.queryNorm != null && w.keyNorm != null && g.keyNorm != null) {
      LlamaConfig.Attention attention = config.attention();
      int inputs = attention.inputWidth();
      int q = config.queryNormWidth();
      int k = config.keyNormWidth();
      ops.headNormBackward(
          a.dQkv,
          g.queryNorm,
          x.queries,
          x.queryRstd,
          w.queryNorm,
          r,
          inputs,
          attention.width() / q,
          q);
      ops.headNormBackward(
          keysAndValues(a.dQkv),
          g.keyNorm,
          x.keys,
          x.keyRstd,
          w.keyNorm,
          r,
          inputs,
          attention.keyWidth() / k,
          k);
    }
  }
}
