package org.estafette.algorithm.model.llama;

import java.util.Objects;
import org.estafette.algorithm.model.DecoderPasses;
import org.estafette.algorithm.model.DecoderWeights;
import org.estafette.algorithm.model.KeyValueCache;
import org.estafette.algorithm.model.Linear;
import org.estafette.algorithm.model.PassShape;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.algorithm.model.Weight;
import org.estafette.device.Cancellation;
import org.estafette.device.DecoderOps;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/** The passes of a model like Llama. */
final class LlamaPasses extends DecoderPasses {
  private final DecoderOps ops;
  private final LlamaConfig config;
  private final Keeping keeping;
  private final float epsilon;
  private final LlamaVariant.Scales scales;
  private final LlamaLayers layers;
  private final LlamaActivations a;

  /** Whether blocks are being repeated for their gradient. */
  private boolean repeating;

  LlamaPasses(
      Device device,
      LlamaConfig config,
      DecoderWeights weights,
      PassShape largest,
      boolean recompute,
      SliceAllocator allocator) {
    super(device, config, weights, largest, allocator);
    this.ops = device.decoder();
    this.config = config;
    this.keeping =
        recompute ? Keeping.NOTHING : weights.keepsBfloat16() ? Keeping.PRODUCTS : Keeping.ALL;
    this.epsilon = (float) config.epsilon();
    this.scales = config.variant().scales();
    this.layers = new LlamaLayers(config, weights);
    this.a =
        new LlamaActivations(
            device, config, layers, largest, weights.hasGradients(), keeping, allocator);
  }

  @Override
  public void prepare() {
    a.angles.upload(device);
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
    repeating = false;
    LlamaActivations.Block first = a.blocks[range.first()];
    if (layers.table != null) {
      layers.table.forward(inputs, first.in, shape.rows());
      scale(first.in, shape.rows(), scales.embedding());
    }
    DeviceVector normed =
        normed(first.in, first.rstd1, layers.blocks[range.first()].norm1, shape.rows());
    for (int l = range.first(); l <= last; l++) {
      Cancellation.check();
      LlamaActivations.Block x = a.blocks[l];
      int rows = rowsAfterAttention(l, shape);
      block(normed, l, shape, cache);
      networkBranch(layers.blocks[l], x, rows);
      if (l < last) {
        LlamaActivations.Block next = a.blocks[l + 1];
        normed = join(next.in, next.rstd1, x.middle, layers.blocks[l + 1].norm1, rows);
      } else if (layers.norm == null) {
        device.add(firstRows(norm, rows), x.middle, branch);
      } else {
        // The input of the output layer is smaller than the logits.
        scale(join(a.residual, a.normRstd, x.middle, layers.norm, rows), rows, scales.logits());
      }
    }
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

  /** The input of a branch: the residual stream, or its norm if there is one. */
  private DeviceVector normed(
      DeviceVector sum, DeviceVector rstd, @Nullable Weight gamma, int rows) {
    if (gamma == null) {
      return sum;
    }
    ops.rmsNorm(norm, rstd, sum, gamma.values(), rows, config.width(), epsilon);
    return norm;
  }

  /** sum = in + branch; returns it {@link #normed}. */
  private DeviceVector join(
      DeviceVector sum, DeviceVector rstd, DeviceVector in, @Nullable Weight gamma, int rows) {
    if (gamma == null) {
      device.add(firstRows(sum, rows), in, branch);
      return sum;
    }
    ops.residualRmsNorm(norm, sum, rstd, in, branch, gamma.values(), rows, config.width(), epsilon);
    return norm;
  }

  private void networkBranch(LlamaLayers.Block w, LlamaActivations.Block x, int rows) {
    branch(x.hidden, w.down, x.savedDown, w.downBias, w.postNorm2, x.post2, rows);
  }

  /** The end of a branch: its last matrix, and any norm and factor after that. */
  private void branch(
      DeviceVector in,
      Linear matrix,
      DeviceVector saved,
      @Nullable Weight bias,
      @Nullable Weight gamma,
      LlamaActivations.PostNorm post,
      int rows) {
    int c = config.width();
    DeviceVector product = gamma == null ? branch : post.in();
    product(matrix, in, product, saved, rows, c);
    addBias(product, bias, rows, c);
    if (gamma != null) {
      ops.rmsNorm(branch, post.rstd(), product, gamma.values(), rows, c, epsilon);
    }
    scale(branch, rows, scales.branches());
  }

  private void product(
      Linear matrix, DeviceVector in, DeviceVector out, DeviceVector saved, int rows, int width) {
    if (!restore(saved, out, rows, width)) {
      matrix.forward(in, out, rows);
      save(out, saved, rows, width);
    }
  }

  private void save(DeviceVector x, DeviceVector saved, int rows, int width) {
    if (saved.length() > 0 && isTraining()) {
      device.toBfloat16(x, saved, (long) rows * width);
    }
  }

  /** Returns whether x has been restored, and need not be computed. */
  private boolean restore(DeviceVector saved, DeviceVector x, int rows, int width) {
    if (saved.length() > 0 && repeating) {
      device.fromBfloat16(saved, x, (long) rows * width);
      return true;
    }
    return false;
  }

  private void addBias(DeviceVector x, @Nullable Weight bias, int rows, int width) {
    if (bias != null) {
      device.addBias(x, bias.values(), rows, width);
    }
  }

  /** From a block's first norm to its gated unit. */
  private void block(DeviceVector normed, int l, PassShape shape, @Nullable KeyValueCache cache) {
    LlamaLayers.Block w = layers.blocks[l];
    LlamaActivations.Block x = a.blocks[l];
    LlamaConfig.Attention attention = config.attention();
    product(w.attention, normed, x.qkv, x.savedQkv, shape.rows(), attention.inputWidth());
    addBias(x.qkv, w.attentionBias, shape.rows(), attention.inputWidth());
    if (w.queryNorm != null && w.keyNorm != null) {
      headNorm(x.qkv, x.queries, w.queryNorm, shape.rows());
      headNorm(keysAndValues(x.qkv), x.keys, w.keyNorm, shape.rows());
    }
    rotate(x.qkv, l, shape, cache == null ? 0 : cache.tokens(), false);
    if (cache != null) {
      cache.attend(l, x.attended, x.kept, x.qkv, shape.block(l));
    } else if (!restore(x.savedAttended, x.attended, shape.rows(), attention.width())) {
      attention(x.attended, x.kept, x.qkv, shape, l);
      save(x.attended, x.savedAttended, shape.rows(), attention.width());
    }

    int r = rowsAfterAttention(l, shape);
    int inner = config.inner();
    DeviceVector attended =
        selects(l) ? select(a.selected, x.attended, attention.width()) : x.attended;
    DeviceVector in = selects(l) ? select(a.residual, x.in, config.width()) : x.in;
    branch(attended, w.out, x.savedOut, w.outBias, w.postNorm1, x.post1, r);
    product(w.gates, join(x.middle, x.rstd2, in, w.norm2, r), x.gates, x.savedGates, r, 2 * inner);
    addBias(x.gates, w.gatesBias, r, 2 * inner);
    switch (config.variant().gate()) {
      case SILU -> ops.swiGlu(x.hidden, x.gates, r, inner);
      case GELU -> ops.geGlu(x.hidden, x.gates, r, inner);
    }
  }

  private void headNorm(DeviceVector heads, LlamaActivations.HeadNorm x, Weight gamma, int r) {
    int row = config.attention().inputWidth();
    ops.headNorm(heads, x.in(), x.rstd(), gamma.values(), r, row, x.count(), x.width(), epsilon);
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
            ? byPosition(table, width, a.rowAngles, shape)
            : a.angles.lastRow(table, before + 1);
    LlamaConfig.Attention attention = config.attention();
    int heads = attention.heads() + attention.keyHeads();
    int row = attention.inputWidth();
    if (width == attention.headWidth()) {
      ops.rotate(qkv, angles, shape.rows(), shape.tokens(), row, heads, width, back);
      return;
    }
    // The rotated parts of the heads are not adjacent.
    for (int h = 0; h < heads; h++) {
      long from = (long) h * attention.headWidth();
      DeviceVector head = qkv.slice(from, qkv.length() - from);
      ops.rotate(head, angles, shape.rows(), shape.tokens(), row, 1, width, back);
    }
  }

  private DeviceVector keysAndValues(DeviceVector qkv) {
    int queries = config.attention().width();
    return qkv.slice(queries, qkv.length() - queries);
  }

  @Override
  protected void backward(PassShape shape) {
    int last = config.layers() - 1;
    repeating = true;
    if (layers.norm != null) {
      int r = rowsAfterAttention(last, shape);
      scale(branch, r, scales.logits());
      normBackward(a.dResidual, branch, a.residual, a.normRstd, layers.norm, r, false);
    }
    for (int l = range.end() - 1; l >= range.first() && layers.blocks[l].isReached; l--) {
      Cancellation.check();
      LlamaLayers.Block w = layers.blocks[l];
      LlamaActivations.Block x = a.blocks[l];
      if (keeping != Keeping.ALL && l < last) {
        block(normed(x.in, x.rstd1, w.norm1, shape.rows()), l, shape, null);
        if (w.postNorm2 != null) {
          networkBranch(w, x, shape.rows());
        }
      }
      networkBackward(w, x, rowsAfterAttention(l, shape));
      if (w.trainsBeforeNetwork) {
        attentionBranchBackward(w, x, l, shape);
      }
    }
    if (layers.table != null && layers.trainsTable) {
      scale(a.dResidual, shape.rows(), scales.embedding());
      layers.table.backward(inputs, a.dResidual, shape.rows());
    }
  }

  private void networkBackward(LlamaLayers.Block w, LlamaActivations.Block x, int r) {
    int inner = config.inner();
    DeviceVector dDown = branchBackward(w.postNorm2, x.post2, r);
    biasGradient(w.downBias, dDown, r, config.width());
    w.down.backward(x.hidden, dDown, a.dHidden, r);
    ops.swiGluBackward(x.gates, a.dHidden, r, inner);
    biasGradient(w.gatesBias, x.gates, r, 2 * inner);
    joinBackward(w.gates, x.gates, x.middle, x.rstd2, w.norm2, w.trainsBeforeNetwork, r);
  }

  private void attentionBranchBackward(
      LlamaLayers.Block w, LlamaActivations.Block x, int l, PassShape shape) {
    int after = rowsAfterAttention(l, shape);
    LlamaConfig.Attention attention = config.attention();
    DeviceVector dOut = branchBackward(w.postNorm1, x.post1, after);
    biasGradient(w.outBias, dOut, after, config.width());
    if (selects(l)) {
      w.out.backward(a.selected, dOut, a.selected, after);
      selectBackward(a.dAttended, a.selected, attention.width());
      device.copy(a.dResidual, a.residual);
      selectBackward(a.dResidual, a.residual, config.width());
    } else {
      w.out.backward(x.attended, dOut, a.dAttended, after);
    }
    int r = shape.rows();
    attentionBackward(a.dQkv, a.dAttended, x.attended, x.kept, x.qkv, a.scratch, shape, l);
    rotate(a.dQkv, l, shape, 0, true);
    if (w.queryNorm != null && w.keyNorm != null) {
      headNormBackward(a.dQkv, x.queries, w.queryNorm, r);
      headNormBackward(keysAndValues(a.dQkv), x.keys, w.keyNorm, r);
    }
    biasGradient(w.attentionBias, a.dQkv, r, attention.inputWidth());
    joinBackward(w.attention, a.dQkv, x.in, x.rstd1, w.norm1, w.trainsBeforeAttention, r);
  }

  private void normBackward(
      DeviceVector dIn,
      DeviceVector dOut,
      DeviceVector in,
      DeviceVector rstd,
      Weight gamma,
      int rows,
      boolean accumulate) {
    ops.rmsNormBackward(
        dIn, gamma.gradient(), dOut, in, rstd, gamma.values(), rows, config.width(), accumulate);
  }

  /** The gradient of a {@link #branch}'s last product, from that of the residual stream. */
  private DeviceVector branchBackward(
      @Nullable Weight gamma, LlamaActivations.PostNorm post, int rows) {
    DeviceVector d = a.dResidual;
    if (scales.branches() != 1) {
      device.copy(d, firstRows(branch, rows));
      d = branch;
      scale(d, rows, scales.branches());
    }
    if (gamma == null) {
      return d;
    }
    normBackward(a.dBranch, d, post.in(), post.rstd(), gamma, rows, false);
    return a.dBranch;
  }

  /**
   * Backpropagates through a branch's first matrix, and any norm before it.
   *
   * @param sum the residual stream that the branch reads
   * @param further whether to add to the gradient of the residual stream
   */
  private void joinBackward(
      Linear matrix,
      DeviceVector dOut,
      DeviceVector sum,
      DeviceVector rstd,
      @Nullable Weight gamma,
      boolean further,
      int rows) {
    DeviceVector in = matrix.isTrained() ? normed(sum, rstd, gamma, rows) : sum;
    matrix.backward(in, dOut, further ? branch : null, rows);
    if (!further) {
      return;
    }
    if (gamma == null) {
      device.axpy(1, branch, firstRows(a.dResidual, rows));
    } else {
      normBackward(a.dResidual, branch, sum, rstd, gamma, rows, true);
    }
  }

  private void headNormBackward(DeviceVector d, LlamaActivations.HeadNorm x, Weight gamma, int r) {
    int row = config.attention().inputWidth();
    ops.headNormBackward(
        d, gamma.gradient(), x.in(), x.rstd(), gamma.values(), r, row, x.count(), x.width());
  }
}
