package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.List;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/**
 * A linear layer with low-rank adapters, which are never added to its matrix:
 *
 * <pre>
 * h = in·(s·A)ᵀ,   out = in·Wᵀ + h·Bᵀ
 * dh = dOut·B,   dB = dOutᵀ·h,   dA = s·dhᵀ·in,   dIn = dOut·W + dh·(s·A)</pre>
 *
 * <p>The s·A of all its matrices are stacked, so that they share the three products with A.
 */
final class AdaptedLinear extends Linear {
  private final Device device;
  private final Linear base;
  private final int inputs;
  private final int outputs;

  /** Of all adapters together. */
  private final int rank;

  private final Part[] parts;

  /** Rank × inputs: s·A, and its gradient. */
  private final DeviceVector stacked;

  private final DeviceVector dStacked;

  /** Rows × rank. */
  private final DeviceVector h;

  private final DeviceVector dh;

  /** One adapter, and its share of the layer's matrices. */
  private final class Part {
    final int r;
    final float scale;
    final Weight a;
    final Weight b;

    /**
     * Null unless the adapter is stored for the transposed use of its matrix, as that of a token
     * table which is also the output matrix. Then {@link #a} is its B, {@link #b} its A, and both
     * are transposed.
     */
    final @Nullable DeviceVector scaledIdentity;

    final Columns out;
    final Columns dOut;
    final DeviceVector ownStacked;
    final DeviceVector ownDStacked;
    final DeviceVector ownH;
    final DeviceVector ownDh;
    final DeviceVector firstRowOfH;

    Part(
        Adaptation.Adapter adapter,
        boolean flipped,
        int firstOutput,
        int count,
        int firstRank,
        DecoderWeights weights) {
      r = adapter.rank();
      scale = adapter.scale();
      a = weights.parameter(flipped ? adapter.b() : adapter.a());
      b = weights.parameter(flipped ? adapter.a() : adapter.b());
      scaledIdentity = flipped ? weights.constant(adapter.scaledIdentity()) : null;
      out = new Columns(firstOutput, count);
      dOut = new Columns(firstOutput, count);
      ownStacked = stacked.slice((long) firstRank * inputs, (long) r * inputs);
      ownDStacked = dStacked.slice((long) firstRank * inputs, (long) r * inputs);
      ownH = h.slice(firstRank, h.length() - firstRank);
      ownDh = dh.slice(firstRank, dh.length() - firstRank);
      firstRowOfH = h.slice(firstRank, r);
    }

    boolean flipped() {
      return scaledIdentity != null;
    }

    void stack() {
      if (scaledIdentity == null) {
        device.copy(a.values(), ownStacked);
        device.scale(ownStacked, scale);
      } else {
        device.multiplyInFloat32(false, true, r, inputs, r, scaledIdentity, a.values(), ownStacked);
      }
    }

    void addGradientOfA() {
      if (scaledIdentity == null) {
        device.axpy(scale, ownDStacked, a.gradient());
      } else {
        device.multiply(true, false, inputs, r, r, ownDStacked, scaledIdentity, true, a.gradient());
      }
    }

    void addOutput(DeviceVector all, int rows) {
      int n = out.count;
      device.multiplyBlocks(
          false,
          !flipped(),
          rows,
          n,
          r,
          ownH,
          rank,
          b.values(),
          widthOfB(),
          true,
          out.of(all),
          outputs);
    }

    /** Writes its columns of dh, and adds to the gradient of B. */
    void backward(DeviceVector all, int rows) {
      int n = dOut.count;
      DeviceVector d = dOut.of(all);
      device.multiplyBlocks(
          false, flipped(), rows, r, n, d, outputs, b.values(), widthOfB(), false, ownDh, rank);
      if (flipped()) {
        device.multiplyBlocks(
            true, false, r, n, rows, ownH, rank, d, outputs, true, b.gradient(), n);
      } else {
        device.multiplyBlocks(
            true, false, n, r, rows, d, outputs, ownH, rank, true, b.gradient(), r);
      }
    }

    private int widthOfB() {
      return flipped() ? out.count : r;
    }
  }

  /**
   * @param transposed whether the matrices are stored inputs × outputs
   */
  AdaptedLinear(
      Device device,
      Linear base,
      FrozenProducts.Matrices matrices,
      boolean transposed,
      int rows,
      DecoderWeights weights,
      SliceAllocator allocator) {
    this.device = device;
    this.base = base;
    this.inputs = matrices.inputs();
    this.outputs = matrices.allOutputs();
    int ranks = 0;
    for (String name : matrices.names()) {
      Adaptation.Adapter adapter = weights.adapter(name);
      ranks += adapter == null ? 0 : adapter.rank();
    }
    this.rank = ranks;
    this.stacked = allocator.shared("stacked adapters", (long) rank * inputs);
    this.dh = allocator.shared("dh", (long) rows * rank);
    // Without a backward pass, these two only have to exist.
    boolean gradients = weights.hasGradients();
    this.dStacked = gradients ? allocator.shared("their gradient", stacked.length()) : stacked;
    this.h = gradients ? allocator.next(dh.length()) : dh;
    List<Part> all = new ArrayList<>();
    int firstOutput = 0;
    int firstRank = 0;
    for (int i = 0; i < matrices.names().size(); i++) {
      Adaptation.Adapter adapter = weights.adapter(matrices.names().get(i));
      int count = matrices.outputs().get(i);
      if (adapter != null) {
        boolean flipped = adapter.transposed() != transposed;
        all.add(new Part(adapter, flipped, firstOutput, count, firstRank, weights));
        firstRank += adapter.rank();
      }
      firstOutput += count;
    }
    this.parts = all.toArray(Part[]::new);
  }

  @Override
  public void forward(DeviceVector in, DeviceVector out, int rows) {
    if (rows == 1) {
      // For one token, stacking would take longer than the products.
      for (Part p : parts) {
        device.multiply(false, !p.flipped(), 1, p.r, inputs, in, p.a.values(), false, p.ownH);
        device.scale(p.firstRowOfH, p.scale);
      }
    } else {
      stack();
      device.multiply(false, true, rows, rank, inputs, in, stacked, false, h);
    }
    base.forward(in, out, rows);
    for (Part part : parts) {
      part.addOutput(out, rows);
    }
  }

  private void stack() {
    for (Part part : parts) {
      part.stack();
    }
  }

  @Override
  void backward(
      DeviceVector in,
      DeviceVector dOut,
      @Nullable DeviceVector dIn,
      boolean accumulate,
      int rows) {
    for (Part part : parts) {
      part.backward(dOut, rows);
    }
    device.multiply(true, false, rank, inputs, rows, dh, in, false, dStacked);
    for (Part part : parts) {
      part.addGradientOfA();
    }
    base.backward(in, dOut, dIn, accumulate, rows);
    if (dIn != null) {
      stack();
      device.multiply(false, false, rows, inputs, rank, dh, stacked, true, dIn);
    }
  }
}
