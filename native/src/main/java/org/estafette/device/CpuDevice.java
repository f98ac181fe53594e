package org.estafette.device;

import static org.estafette.device.OperandChecks.need;
import static org.estafette.device.OperandChecks.span;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.estafette.kernel.AttentionKernels;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.kernel.DecoderKernels;
import org.estafette.kernel.Gemm;
import org.estafette.kernel.KernelCall;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.ParallelCopy;
import org.estafette.kernel.ParallelOuterKernels;
import org.estafette.kernel.Piece;
import org.estafette.kernel.RowKernels;
import org.estafette.kernel.TileGemm;
import org.estafette.kernel.TiledProduct;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;

/**
 * The CPU: kernels with the Vector API, and matrix products of a native library. Computes on the
 * {@link org.estafette.kernel.ComputeThreads}.
 */
public final class CpuDevice implements Device {
  /** Elements of a transformer block's weights that fit in the L2 cache. */
  private static final long CACHED_WEIGHTS = 1L << 18;

  /** Preferred rows if the weights fit in the cache: few, so that the activations fit too. */
  private static final int FEW_ROWS = 256;

  /** Preferred rows if the weights do not fit: more, so that they are loaded less often. */
  private static final int MANY_ROWS = 1024;

  /** From this width on, products are efficient with half as many rows, which saves much memory. */
  private static final int WIDE = 512;

  private static final OuterKernels FLAT = ParallelOuterKernels.INSTANCE;
  private static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private final TileGemm layers;
  private final RowKernels kernels;
  private final CpuAttention attention;
  private final Gemm gemm;
  private final boolean scalar;
  private final DecoderOps decoder;

  /** Uses the kernels for attention and decoders of the same kind as {@code rows}. */
  public CpuDevice(Gemm gemm, RowKernels rows) {
    this(gemm, TileGemm.of(gemm), rows);
  }

  /**
   * Uses {@code layers}, which may be mixed-precision, for {@link #multiply}. Attention and further
   * {@link #operations} stay in float32: their products are too small to pay for rounding the
   * operands.
   */
  CpuDevice(Gemm gemm, TileGemm layers, RowKernels rows) {
    this.layers = layers;
    this.kernels = rows;
    this.gemm = gemm;
    this.scalar = rows.equals(RowKernels.scalar());
    this.attention =
        new CpuAttention(gemm, scalar ? AttentionKernels.scalar() : AttentionKernels.best());

    this.decoder =
        new CpuDecoderOps(rows, scalar ? DecoderKernels.scalar() : DecoderKernels.best());
  }

  @Override
  public String name() {
    return "cpu";
  }

  @Override
  public String description() {
    return "CPU; matrix products: " + layers.description() + "; row kernels: " + kernels.name();
  }

  @Override
  public int preferredRows(int width) {
    if (width >= WIDE) {
      return MANY_ROWS / 2;
    }
    return 12L * width * width <= CACHED_WEIGHTS ? FEW_ROWS : MANY_ROWS;
  }

  @Override
  public <T> Optional<T> operations(Class<T> type) {
    return ServiceLoader.load(CpuOperations.class, CpuOperations.class.getClassLoader()).stream()
        .map(provider -> provider.get().create(gemm, scalar))
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst();
  }

  @Override
  public DecoderOps decoder() {
    return decoder;
  }

  @Override
  public DeviceArena allocate(String purpose, long elements) {
    return CpuMemory.allocate(purpose, elements);
  }

  @Override
  public void upload(Float32Vector source, DeviceVector target) {
    long to = need("target", target, source.length());
    ParallelCopy.bytes(source.segment(), 0, ALL, to, source.segment().byteSize());
  }

  @Override
  public void upload(int[] source, int from, int count, DeviceVector target) {
    long to = need("target", target, count);
    // A loop, because MemorySegment.copy from an int[] occasionally allocates a String.
    for (int i = 0; i < count; i++) {
      ALL.set(ValueLayout.JAVA_INT, to + 4L * i, source[from + i]);
    }
  }

  @Override
  public void upload(float[] source, int from, int count, DeviceVector target) {
    long to = need("target", target, count);
    MemorySegment.copy(source, from, ALL, ValueLayout.JAVA_FLOAT, to, count);
  }

  @Override
  public void download(DeviceVector source, Float32Vector target) {
    long from = need("source", source, target.length());
    ParallelCopy.bytes(ALL, from, target.segment(), 0, target.segment().byteSize());
    Reference.reachabilityFence(target);
  }

  @Override
  public void download(DeviceVector source, float[] target, int count) {
    long from = need("source", source, count);
    MemorySegment.copy(ALL, ValueLayout.JAVA_FLOAT, from, target, 0, count);
  }

  @Override
  public void synchronize() {}

  @Override
  public Float32Vector onHost(DeviceVector x) {
    return Float32Vector.wrap(ALL.asSlice(x.address(), Float.BYTES * x.length()));
  }

  @Override
  public void fill(DeviceVector x, float value) {
    FLAT.fill(x.address(), x.length(), value);
  }

  @Override
  public void copy(DeviceVector from, DeviceVector to) {
    long source = need("from", from, to.length());
    ParallelCopy.bytes(ALL, source, ALL, to.address(), Float.BYTES * to.length());
  }

  @Override
  public void scale(DeviceVector x, float factor) {
    FLAT.scale(x.address(), x.length(), factor);
  }

  @Override
  public void add(DeviceVector out, DeviceVector a, DeviceVector b) {
    long n = out.length();
    add(out.address(), need("a", a, n), need("b", b, n), n);
  }

  private void add(long out, long a, long b, long count) {
    KernelCall.overElements(count)
        .split(out)
        .split(a)
        .split(b)
        .run(kernels, (k, p) -> k.add(p.address(), p.address(), p.address(), p.size()));
  }

  @Override
  public void subtract(DeviceVector out, DeviceVector a, DeviceVector b) {
    long n = out.length();
    FLAT.difference(out.address(), need("a", a, n), need("b", b, n), n);
  }

  @Override
  public void axpy(float a, DeviceVector x, DeviceVector y) {
    FLAT.axpy(y.address(), need("x", x, y.length()), y.length(), a);
  }

  @Override
  public void quantize(DeviceVector x, int bits, long key) {
    BlockQuantizer.of(bits).quantize(x.address(), x.length(), key);
  }

  @Override
  public double squaredNorm(DeviceVector x) {
    return FLAT.dot(x.address(), x.address(), x.length());
  }

  @Override
  public double dot(DeviceVector a, DeviceVector b) {
    return FLAT.dot(a.address(), need("b", b, a.length()), a.length());
  }

  @Override
  public void multiplyInFloat32(
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      DeviceVector a,
      DeviceVector b,
      DeviceVector c) {
    product(
        layers.exact(), transA, transB, m, n, k, a, transA ? m : k, b, transB ? k : n, false, c, n);
  }

  @Override
  public void multiplyBlocks(
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      DeviceVector a,
      int aWidth,
      DeviceVector b,
      int bWidth,
      boolean accumulate,
      DeviceVector c,
      int cWidth) {
    product(layers, transA, transB, m, n, k, a, aWidth, b, bWidth, accumulate, c, cWidth);
  }

  private static void product(
      TileGemm gemm,
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      DeviceVector a,
      int lda,
      DeviceVector b,
      int ldb,
      boolean accumulate,
      DeviceVector c,
      int ldc) {
    long left = need("a", a, transA ? span(k, m, lda) : span(m, k, lda));
    long right = need("b", b, transB ? span(n, k, ldb) : span(k, n, ldb));
    long to = need("c", c, span(m, n, ldc));
    TiledProduct.multiply(
        gemm, transA, transB, m, n, k, left, lda, right, ldb, accumulate, to, ldc);
  }

  @Override
  public FrozenMatrix freeze(List<StoredMatrix> parts) {
    return new CpuFrozenMatrix(layers, parts);
  }

  @Override
  public FrozenMatrix stream(List<StoredMatrix> parts) {
    return new CpuStreamedMatrix(layers, parts, FrozenMatrix.STREAMED_BYTES);
  }

  @Override
  public boolean prefersBfloat16Activations() {
    return layers.rounds();
  }

  @Override
  public void toBfloat16(DeviceVector from, DeviceVector to, long count) {
    KernelCall.overElements(count)
        .split(need("from", from, count))
        .with(need("to", to, Math.ceilDiv(count, 2)))
        .run(
            WeightFormat.FLOAT32,
            (format, p) ->
                WeightKernels.toBfloat16(
                    format, p.address(), p.address() + 2 * p.from(), p.size()));
  }

  @Override
  public void fromBfloat16(DeviceVector from, DeviceVector to, long count) {
    KernelCall.overElements(count)
        .with(need("from", from, Math.ceilDiv(count, 2)))
        .split(need("to", to, count))
        .run(
            WeightFormat.BFLOAT16,
            (format, p) ->
                WeightKernels.widen(format, p.address() + 2 * p.from(), p.address(), p.size()));
  }

  @Override
  public void copyBlock(
      DeviceVector from, int fromWidth, DeviceVector to, int toWidth, int rows, int columns) {
    long source = need("from", from, (rows - 1L) * fromWidth + columns);
    long target = need("to", to, (rows - 1L) * toWidth + columns);
    ParallelCopy.block(source, fromWidth, target, toWidth, rows, columns);
  }

  @Override
  public void addBias(DeviceVector x, DeviceVector bias, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(need("x", x, (long) rows * width))
        .with(need("bias", bias, width))
        .run(kernels, (k, p) -> k.addBias(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void biasGradient(DeviceVector dBias, DeviceVector dOut, int rows, int width) {
    KernelCall.overSummedRows(rows, width)
        .summed(need("dBias", dBias, width), width)
        .split(need("dOut", dOut, (long) rows * width))
        .run(kernels, (k, p) -> k.biasGradient(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void biasGelu(DeviceVector out, DeviceVector x, DeviceVector bias, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(need("out", out, (long) rows * width))
        .split(need("x", x, (long) rows * width))
        .with(need("bias", bias, width))
        .run(
            kernels,
            (k, p) -> k.biasGelu(p.address(), p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void biasGeluBackward(
      DeviceVector d, DeviceVector dBias, DeviceVector slope, int rows, int width) {
    KernelCall.overSummedRows(rows, width)
        .split(need("d", d, (long) rows * width))
        .summed(need("dBias", dBias, width), width)
        .split(need("slope", slope, (long) rows * width))
        .run(
            kernels,
            (k, p) ->
                k.biasGeluBackward(p.address(), p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void biasRelu(DeviceVector x, DeviceVector bias, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(need("x", x, (long) rows * width))
        .with(need("bias", bias, width))
        .run(kernels, (k, p) -> k.biasRelu(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void reluBackward(DeviceVector d, DeviceVector out, long count) {
    KernelCall.overElements(count)
        .split(need("d", d, count))
        .split(need("out", out, count))
        .run(kernels, (k, p) -> k.reluBackward(p.address(), p.address(), p.size()));
  }

  @Override
  public void biasTanh(DeviceVector x, DeviceVector bias, int rows, int width) {
    KernelCall.overRows(rows, width)
        .split(need("x", x, (long) rows * width))
        .with(need("bias", bias, width))
        .run(kernels, (k, p) -> k.biasTanh(p.address(), p.address(), p.size(), p.width()));
  }

  @Override
  public void tanhBackward(DeviceVector d, DeviceVector out, long count) {
    KernelCall.overElements(count)
        .split(need("d", d, count))
        .split(need("out", out, count))
        .run(kernels, (k, p) -> k.tanhBackward(p.address(), p.address(), p.size()));
  }

  @Override
  public void layerNorm(
      DeviceVector out,
      DeviceVector mean,
      DeviceVector rstd,
      DeviceVector in,
      DeviceVector gamma,
      DeviceVector beta,
      int rows,
      int width) {
    long n = (long) rows * width;
    KernelCall.overRows(rows, width)
        .split(need("out", out, n))
        .split(need("mean", mean, rows), 1)
        .split(need("rstd", rstd, rows), 1)
        .split(need("in", in, n))
        .with(need("gamma", gamma, width))
        .with(need("beta", beta, width))
        .run(
            kernels,
            (k, p) ->
                k.layerNorm(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width()));
  }

  @Override
  public void residualLayerNorm(
      DeviceVector out,
      DeviceVector sum,
      DeviceVector mean,
      DeviceVector rstd,
      DeviceVector in,
      DeviceVector branch,
      DeviceVector bias,
      DeviceVector gamma,
      DeviceVector beta,
      int rows,
      int width) {
    long n = (long) rows * width;
    KernelCall.overRows(rows, width)
        .split(need("out", out, n))
        .split(need("sum", sum, n))
        .split(need("mean", mean, rows), 1)
        .split(need("rstd", rstd, rows), 1)
        .split(need("in", in, n))
        .split(need("branch", branch, n))
        .with(need("bias", bias, width))
        .with(need("gamma", gamma, width))
        .with(need("beta", beta, width))
        .run(
            kernels,
            (k, p) ->
                k.residualLayerNorm(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width()));
  }

  @Override
  public void layerNormBackward(
      DeviceVector dIn,
      DeviceVector dGamma,
      DeviceVector dBeta,
      DeviceVector dOut,
      DeviceVector in,
      DeviceVector mean,
      DeviceVector rstd,
      DeviceVector gamma,
      int rows,
      int width,
      boolean accumulate) {
    long n = (long) rows * width;
    KernelCall.overSummedRows(rows, width)
        .split(need("dIn", dIn, n))
        .summed(need("dGamma", dGamma, width), width)
        .summed(need("dBeta", dBeta, width), width)
        .split(need("dOut", dOut, n))
        .split(need("in", in, n))
        .split(need("mean", mean, rows), 1)
        .split(need("rstd", rstd, rows), 1)
        .with(need("gamma", gamma, width))
        .with(accumulate)
        .run(
            kernels,
            (k, p) ->
                k.layerNormBackward(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.width(),
                    p.flag()));
  }

  @Override
  public void embedding(
      DeviceVector out,
      DeviceVector tokens,
      DeviceVector tokenTable,
      DeviceVector positionTable,
      int rows,
      int period,
      int width) {
    KernelCall.overRows(rows, width)
        .split(need("out", out, (long) rows * width))
        .split(need("tokens", tokens, rows), 1)
        .with(tokenTable.address())
        .with(need("positionTable", positionTable, (long) Math.min(rows, period) * width))
        .with(period)
        .run(kernels, CpuDevice::embedding);
  }

  private static void embedding(RowKernels kernels, Piece p) {
    long out = p.address();
    long tokens = p.address();
    long tokenTable = p.address();
    long positionTable = p.address();
    int period = p.integer();
    long bytes = 4L * p.width();
    for (int r = 0; r < p.size(); r++) {
      long token = tokenTable + ALL.get(ValueLayout.JAVA_INT_UNALIGNED, tokens + 4L * r) * bytes;
      long position = positionTable + (p.from() + r) % period * bytes;
      kernels.add(out + r * bytes, token, position, p.width());
    }
  }

  @Override
  public void embeddingBackward(
      DeviceVector dTokenTable,
      DeviceVector dPositionTable,
      DeviceVector tokens,
      DeviceVector dOut,
      int rows,
      int period,
      int width) {
    long positions = need("dPositionTable", dPositionTable, (long) Math.min(rows, period) * width);
    decoder.lookupBackward(dTokenTable, tokens, dOut, rows, width);
    for (int r = 0; r < rows; r += period) {
      long count = (long) Math.min(period, rows - r) * width;
      add(positions, positions, dOut.address() + 4L * r * width, count);
    }
  }

  @Override
  public long attentionKept(AttentionShape shape) {
    return CpuAttention.kept(shape);
  }

  /**
   * The address for the probabilities, or 0. A vector that was sized for long sequences has no room
   * for those of short ones.
   */
  private static long kept(DeviceVector kept, long from, AttentionShape shape) {
    long elements = CpuAttention.kept(shape);
    return elements == 0 || kept.length() < from + elements ? 0 : kept.address() + 4 * from;
  }

  @Override
  public long attentionScratch(AttentionShape shape) {
    return CpuAttention.scratch(shape);
  }

  @Override
  public void attention(
      DeviceVector out, DeviceVector kept, DeviceVector qkv, AttentionShape shape) {
    attention(out, kept, qkv, shape, 0, 0);
  }

  @Override
  public void attention(
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      AttentionShape shape,
      int row,
      long keptAt) {
    long width = shape.width();
    long inputs = shape.inputWidth();
    attention.forward(
        need("out", out, row * width, shape.rows() * width),
        kept(kept, keptAt, shape),
        need("qkv", qkv, row * inputs, shape.rows() * inputs),
        CpuAttention.examples(shape));
  }

  @Override
  public void attention(
      DeviceVector out, DeviceVector kept, DeviceVector qkv, PackedExamples examples) {
    long rows = examples.rows();
    if (rows > 0) {
      AttentionShape s = examples.shape(0);
      attention.forward(
          need("out", out, rows * s.width()), 0, need("qkv", qkv, rows * s.inputWidth()), examples);
    }
  }

  @Override
  public void attentionBackward(
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch,
      AttentionShape shape) {
    attentionBackward(dQkv, dOut, out, kept, qkv, scratch, shape, 0, 0);
  }

  @Override
  public void attentionBackward(
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch,
      AttentionShape shape,
      int row,
      long keptAt) {
    long width = shape.width();
    long inputs = shape.inputWidth();
    attention.backward(
        need("dQkv", dQkv, row * inputs, shape.rows() * inputs),
        need("dOut", dOut, row * width, shape.rows() * width),
        kept(kept, keptAt, shape),
        need("qkv", qkv, row * inputs, shape.rows() * inputs),
        need("scratch", scratch, CpuAttention.scratch(shape)),
        CpuAttention.examples(shape));
  }

  @Override
  public void attentionBackward(
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch,
      PackedExamples examples) {
    long rows = examples.rows();
    if (rows > 0) {
      AttentionShape s = examples.shape(0);
      attention.backward(
          need("dQkv", dQkv, rows * s.inputWidth()),
          need("dOut", dOut, rows * s.width()),
          0,
          need("qkv", qkv, rows * s.inputWidth()),
          need("scratch", scratch, CpuAttention.scratch(examples)),
          examples);
    }
  }

  @Override
  public double crossEntropy(DeviceVector logits, DeviceVector targets, int rows, int width) {
    return KernelCall.overRows(rows, width)
        .split(need("logits", logits, (long) rows * width))
        .split(need("targets", targets, rows), 1)
        .sum(
            kernels,
            (k, p) -> p.add(k.crossEntropy(p.address(), p.address(), p.size(), p.width())));
  }

  @Override
  public double crossEntropyBackward(
      DeviceVector logits, DeviceVector targets, int rows, int width, float gradientScale) {
    return KernelCall.overRows(rows, width)
        .split(need("logits", logits, (long) rows * width))
        .split(need("targets", targets, rows), 1)
        .withFloat(gradientScale)
        .sum(
            kernels,
            (k, p) ->
                p.add(
                    k.crossEntropyBackward(
                        p.address(), p.address(), p.size(), p.width(), p.floatValue())));
  }

  @Override
  public void sgdStep(
      DeviceVector x, DeviceVector g, double rate, double decay, double gradientScale) {
    KernelCall.overElements(x.length())
        .split(x.address())
        .split(need("g", g, x.length()))
        .withFloat((float) rate)
        .withFloat((float) decay)
        .withFloat((float) gradientScale)
        .run(
            kernels,
            (k, p) ->
                k.sgdStep(
                    p.address(),
                    p.address(),
                    p.size(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue()));
  }

  @Override
  public void momentumStep(
      DeviceVector x,
      DeviceVector m,
      DeviceVector g,
      double rate,
      double momentum,
      boolean nesterov,
      double decay,
      double gradientScale) {
    KernelCall.overElements(x.length())
        .split(x.address())
        .split(need("m", m, x.length()))
        .split(need("g", g, x.length()))
        .withFloat((float) rate)
        .withFloat((float) momentum)
        .with(nesterov)
        .withFloat((float) decay)
        .withFloat((float) gradientScale)
        .run(
            kernels,
            (k, p) ->
                k.momentumStep(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.floatValue(),
                    p.floatValue(),
                    p.flag(),
                    p.floatValue(),
                    p.floatValue()));
  }

  @Override
  public void adamWStep(
      DeviceVector x,
      DeviceVector m,
      DeviceVector v,
      DeviceVector g,
      double rate,
      double beta1,
      double beta2,
      double epsilon,
      double weightDecay,
      long step,
      double gradientScale) {
    KernelCall.overElements(x.length())
        .split(x.address())
        .split(need("m", m, x.length()))
        .split(need("v", v, x.length()))
        .split(need("g", g, x.length()))
        .withFloat((float) beta1)
        .withFloat((float) beta2)
        .withFloat((float) epsilon)
        .withFloat((float) (1 - rate * weightDecay))
        .withFloat((float) (rate / (1 - Math.pow(beta1, step))))
        .withFloat((float) (1 / Math.sqrt(1 - Math.pow(beta2, step))))
        .withFloat((float) gradientScale)
        .run(
            kernels,
            (k, p) ->
                k.adamWStep(
                    p.address(),
                    p.address(),
                    p.address(),
                    p.address(),
                    p.size(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue(),
                    p.floatValue()));
  }

  @Override
  public void close() {}
}
