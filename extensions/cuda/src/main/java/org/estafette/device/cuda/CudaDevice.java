package org.estafette.device.cuda;

import static org.estafette.device.OperandChecks.span;

import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Optional;
import org.estafette.device.AttentionShape;
import org.estafette.device.CodecOps;
import org.estafette.device.ComputePrecision;
import org.estafette.device.DecoderOps;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceUse;
import org.estafette.device.DeviceVector;
import org.estafette.device.FrozenMatrix;
import org.estafette.device.PendingCopy;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.jspecify.annotations.Nullable;

/** A CUDA GPU. Each thread has its own stream, so that several workers can share the GPU. */
final class CudaDevice implements Device {
  private static final int MAX_ROWS = 16384;
  private static final int MIN_ROWS = 1024;

  /** Estimated bytes of activations per row and element of width. */
  private static final long BYTES_PER_ROW = 1600;

  /** The driver maps memory in pages of this size. */
  private static final long PAGE = 2L << 20;

  private static final int COLUMN_WARPS = 8;
  private static final int MAX_NORM_WARPS = 4;
  private static final int SHARED_BYTES = 48 << 10;

  private final GpuContext gpu;
  private final boolean mixed;
  private final CudaAttention attention;

  private final CudaDecoderOps decoder;
  private final CudaCodecOps codecs;

  CudaDevice(CudaRuntime runtime, int ordinal, ComputePrecision precision) {
    this.gpu = new GpuContext(runtime, ordinal, precision);
    this.mixed = gpu.mixed;
    this.attention = new CudaAttention(gpu);

    this.decoder = new CudaDecoderOps(gpu);
    this.codecs = new CudaCodecOps(gpu);
  }

  @Override
  public String name() {
    return gpu.name();
  }

  @Override
  public String description() {
    return gpu.description();
  }

  @Override
  public @Nullable DeviceUse use() {
    return gpu.use();
  }

  @Override
  public long freeBytes() {
    return gpu.freeBytes();
  }

  @Override
  public int bytesPerElement() {
    return mixed ? Float.BYTES + Short.BYTES : Float.BYTES;
  }

  @Override
  public long bytesPerThread() {
    return ThreadStream.bytes(gpu.architecture);
  }

  @Override
  public long allocationUnit() {
    return PAGE;
  }

  @Override
  public int preferredRows(int width) {
    long memory = gpu.runtime.driver().totalMemory(gpu.ordinal);
    return Math.clamp(memory / 2 / (BYTES_PER_ROW * width), MIN_ROWS, MAX_ROWS);
  }

  /** The extension for images may be missing, so nothing else here names its classes. */
  @Override
  public <T> Optional<T> operations(Class<T> type) {
    return type.getName().equals("org.estafette.device.image.ImageOps")
        ? Optional.of(type.cast(new CudaImageOps(gpu)))
        : Optional.empty();
  }

  @Override
  public DecoderOps decoder() {
    return decoder;
  }

  @Override
  public CodecOps codecs() {
    return codecs;
  }

  @Override
  public DeviceArena allocate(String purpose, long elements) {
    return gpu.allocate(purpose, elements);
  }

  @Override
  public void upload(Float32Vector source, DeviceVector target) {
    long n = source.length();
    long to = gpu.floatOutput("target", target, n);
    ThreadStream threadStream = gpu.threadStream();
    if (gpu.runtime.pinned().pin(gpu, source, false)) {
      gpu.runtime.driver().copyToDevice(to, source.address(), 4 * n, threadStream.stream);
      threadStream.synchronize();
      gpu.runtime.pinned().copied(gpu, source);
    } else {
      threadStream.staging.upload(source.segment(), to);
    }
    gpu.wroteFloat(target, n);
    Reference.reachabilityFence(source);
  }

  @Override
  public void upload(int[] source, int from, int count, DeviceVector target) {
    upload(MemorySegment.ofArray(source).asSlice(4L * from, 4L * count), target, count);
  }

  @Override
  public void upload(float[] source, int from, int count, DeviceVector target) {
    upload(MemorySegment.ofArray(source).asSlice(4L * from, 4L * count), target, count);
  }

  private void upload(MemorySegment source, DeviceVector target, long count) {
    gpu.threadStream().staging.upload(source, gpu.floatOutput("target", target, count));
    gpu.wroteFloat(target, count);
  }

  @Override
  public void download(DeviceVector source, Float32Vector target) {
    long n = target.length();
    long from = gpu.floatInput("source", source, n);
    ThreadStream threadStream = gpu.threadStream();
    if (gpu.runtime.pinned().pin(gpu, target, false)) {
      gpu.runtime.driver().copyToHost(target.address(), from, 4 * n, threadStream.stream);
      threadStream.synchronize();
      gpu.runtime.pinned().copied(gpu, target);
    } else {
      threadStream.staging.download(from, target.segment());
    }
    Reference.reachabilityFence(target);
  }

  @Override
  public void download(DeviceVector source, float[] target, int count) {
    long from = gpu.floatInput("source", source, count);
    MemorySegment to = MemorySegment.ofArray(target).asSlice(0, 4L * count);
    gpu.threadStream().staging.download(from, to);
  }

  @Override
  public PendingCopy startDownload(DeviceVector source, Float32Vector target) {
    gpu.makeCurrent();
    long from = gpu.floatInput("source", source, target.length());
    if (!gpu.runtime.pinned().pin(gpu, target, true)) {
      download(source, target);
      return PendingCopy.DONE;
    }
    return AsyncCopy.toHost(gpu, from, target);
  }

  @Override
  public PendingCopy startUpload(Float32Vector source, DeviceVector target) {
    gpu.makeCurrent();
    long n = source.length();
    long to = gpu.floatOutput("target", target, n);
    if (!gpu.runtime.pinned().pin(gpu, source, true)) {
      upload(source, target);
      return PendingCopy.DONE;
    }
    AsyncCopy copy = AsyncCopy.toDevice(gpu, to, source);
    gpu.wroteFloat(target, n);
    return copy;
  }

  @Override
  public void synchronize() {
    gpu.threadStream().synchronize();
  }

  @Override
  public void fill(DeviceVector x, float value) {
    long n = x.length();
    if (n > 0) {
      int word = Float.floatToRawIntBits(value);
      gpu.runtime.driver().fill(gpu.floatOutput("x", x, n), word, n, gpu.threadStream().stream);
      gpu.wroteFloat(x, n);
    }
  }

  @Override
  public void copy(DeviceVector from, DeviceVector to) {
    long n = to.length();
    long source = gpu.floatInput("from", from, n);
    long target = gpu.floatOutput("to", to, n);
    gpu.runtime.driver().copyOnDevice(target, source, 4 * n, gpu.threadStream().stream);
    gpu.wroteFloat(to, n);
  }

  @Override
  public void scale(DeviceVector x, float factor) {
    long n = x.length();
    long p = gpu.floatInput("x", x, n);
    boolean wide = GpuContext.wide(p);
    gpu.threadStream().with(p).and(factor).and(n).and(wide).runOver("scale_f", n, wide);
    gpu.wroteFloat(x, n);
  }

  @Override
  public void add(DeviceVector out, DeviceVector a, DeviceVector b) {
    combine("add_f", out, a, b);
  }

  private void combine(String kernel, DeviceVector out, DeviceVector a, DeviceVector b) {
    long n = out.length();
    long p = gpu.floatInput("a", a, n);
    long q = gpu.floatInput("b", b, n);
    long to = gpu.floatOutput("out", out, n);
    boolean wide = GpuContext.wide(p, q, to);
    gpu.threadStream().with(to, p, q, n).and(wide).runOver(kernel, n, wide);
    gpu.wroteFloat(out, n);
  }

  @Override
  public void subtract(DeviceVector out, DeviceVector a, DeviceVector b) {
    combine("subtract_f", out, a, b);
  }

  @Override
  public void axpy(float a, DeviceVector x, DeviceVector y) {
    long n = y.length();
    long p = gpu.floatInput("x", x, n);
    long to = gpu.floatInput("y", y, n);
    boolean wide = GpuContext.wide(p, to);
    gpu.threadStream().with(to, p).and(a).and(n).and(wide).runOver("axpy_f", n, wide);
    gpu.wroteFloat(y, n);
  }

  @Override
  public void quantize(DeviceVector x, int bits, long key) {
    int checked = BlockQuantizer.of(bits).bits();
    long n = x.length();
    long p = gpu.floatInput("x", x, n);
    boolean wide = GpuContext.wide(p);
    gpu.threadStream().with(p).and(checked).and(key).and(n).and(wide).runOver("quantize", n, true);
    gpu.wroteFloat(x, n);
  }

  @Override
  public double squaredNorm(DeviceVector x) {
    return dot(x, x);
  }

  @Override
  public double dot(DeviceVector a, DeviceVector b) {
    long n = a.length();
    long p = gpu.floatInput("a", a, n);
    long q = gpu.floatInput("b", b, n);
    ThreadStream stream = gpu.threadStream();
    return Reductions.fetch(stream, Reductions.sumOfProducts(stream, p, q, n));
  }

  /**
   * In mixed precision the result is bfloat16, except for weight gradients. These are recognised by
   * {@code accumulate} or a transposed left operand, which means a sum over the rows of a batch.
   */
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
    long size = span(m, n, cWidth);
    // The elements between the rows of C stay as they are, so they must not be rounded.
    boolean keeps = accumulate || size > (long) m * n;
    boolean rounds = mixed && !keeps && !(transA && !transB);
    long left = gpu.input(mixed, "a", a, transA ? span(k, m, aWidth) : span(m, k, aWidth));
    long right = gpu.input(mixed, "b", b, transB ? span(n, k, bWidth) : span(k, n, bWidth));
    long to = keeps ? gpu.floatInput("c", c, size) : gpu.output(rounds, "c", c, size);
    float beta = accumulate ? 1 : 0;
    gpu.multiplyBlocks(
        transA, transB, m, n, k, left, aWidth, right, bWidth, mixed, beta, to, cWidth, rounds);
    gpu.wrote(rounds, c, size);
  }

  @Override
  public FrozenMatrix freeze(List<StoredMatrix> parts) {
    return new CudaFrozenMatrix(gpu, parts);
  }

  @Override
  public void toBfloat16(DeviceVector from, DeviceVector to, long count) {
    long pairs = Math.ceilDiv(count, 2);
    long p = gpu.floatInput("from", from, count);
    long q = gpu.floatOutput("to", to, pairs);
    boolean wide = GpuContext.wide(p, q << 1);
    gpu.threadStream().with(q, p, count).and(wide).runOver("narrow", count, wide);
    gpu.wroteFloat(to, pairs);
  }

  @Override
  public void fromBfloat16(DeviceVector from, DeviceVector to, long count) {
    long p = gpu.floatInput("from", from, Math.ceilDiv(count, 2));
    long q = gpu.floatOutput("to", to, count);
    boolean wide = GpuContext.wide(p << 1, q);
    gpu.threadStream().with(q, p, count).and(wide).runOver("widen", count, wide);
    gpu.wroteFloat(to, count);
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
    long left = gpu.floatInput("a", a, (long) m * k);
    long right = gpu.floatInput("b", b, (long) k * n);
    long to = gpu.floatOutput("c", c, (long) m * n);
    gpu.multiply(transA, transB, m, n, k, left, right, false, 0, to, false);
    gpu.wroteFloat(c, (long) m * n);
  }

  @Override
  public void copyBlock(
      DeviceVector from, int fromWidth, DeviceVector to, int toWidth, int rows, int columns) {
    long n = (long) rows * columns;
    long span = (rows - 1L) * toWidth + columns;
    long p = gpu.floatInput("from", from, (rows - 1L) * fromWidth + columns);
    // The elements between the block's rows stay as they are, so they must be in float32 too.
    long target =
        columns == toWidth ? gpu.floatOutput("to", to, span) : gpu.floatInput("to", to, span);
    gpu.threadStream()
        .with(target)
        .and(toWidth)
        .and(p)
        .and(fromWidth, columns)
        .and(n)
        .runOver("copy_block_f", n, false);
    gpu.wroteFloat(to, span);
  }

  /** Leaves the norm on the GPU, so that the host need not wait for it. */
  @Override
  public void normalize(DeviceVector x, float epsilon) {
    long n = x.length();
    long p = gpu.floatInput("x", x, n);
    ThreadStream stream = gpu.threadStream();
    long square = Reductions.sumOfProducts(stream, p, p, n);
    boolean wide = GpuContext.wide(p);
    stream.with(p, square).and(epsilon).and(n).and(wide).runOver("normalize_f", n, wide);
    gpu.wroteFloat(x, n);
  }

  @Override
  public void addBias(DeviceVector x, DeviceVector bias, int rows, int width) {
    biased("add_bias_f", "add_bias_b", x, bias, rows, width);
  }

  private void biased(
      String floats, String bfloats, DeviceVector x, DeviceVector bias, int rows, int width) {
    long n = (long) rows * width;
    long b = gpu.floatInput("bias", bias, width);
    long p = gpu.input(mixed, "x", x, n);
    boolean wide = wide(width, p, b);
    gpu.threadStream().with(p, b, n).and(width).and(wide).runOver(kernel(floats, bfloats), n, wide);
    gpu.wrote(mixed, x, n);
  }

  private boolean wide(int width, long x, long bias) {
    return width % 4 == 0 && GpuContext.wide(gpu.wideAddress(x), bias);
  }

  private String kernel(String floats, String bfloats) {
    return mixed ? bfloats : floats;
  }

  @Override
  public void biasGradient(DeviceVector dBias, DeviceVector dOut, int rows, int width) {
    long n = (long) rows * width;
    long sums = gpu.floatInput("dBias", dBias, width);
    long d = gpu.input(mixed, "dOut", dOut, n);
    columnSums(sums, d, 0, rows, width);
    gpu.wroteFloat(dBias, width);
  }

  private void columnSums(long sums, long d, long slope, int rows, int width) {
    boolean wide = wide(width, d, gpu.wideAddress(slope));
    int columns = 32 * (wide ? 4 : 1);
    int across = (width + columns - 1) / columns;
    int limit = Math.max(1, rows / (4 * COLUMN_WARPS));
    int chunks = Math.clamp(4L * gpu.multiprocessors / across, 1, limit);
    int chunk = (rows + chunks - 1) / chunks;
    ThreadStream stream = gpu.threadStream();
    long partial = stream.scratch(4L * chunks * width);
    stream
        .with(partial, d, slope)
        .and(rows, width, chunk)
        .and(wide)
        .run(kernel("column_sums_f", "column_sums_b"), across, chunks, 1, 32 * COLUMN_WARPS, 0);
    Reductions.finish(gpu, sums, 0, partial, chunks, width);
  }

  @Override
  public void biasGelu(DeviceVector out, DeviceVector x, DeviceVector bias, int rows, int width) {
    long n = (long) rows * width;
    long b = gpu.floatInput("bias", bias, width);
    long to = gpu.output(mixed, "out", out, n);
    long p = gpu.input(mixed, "x", x, n);
    boolean wide = wide(width, p, b) && GpuContext.wide(gpu.wideAddress(to));
    gpu.threadStream()
        .with(to, p, b, n)
        .and(width)
        .and(wide)
        .runOver(kernel("bias_gelu_f", "bias_gelu_b"), n, wide);
    gpu.wrote(mixed, out, n);
    gpu.wrote(mixed, x, n);
  }

  @Override
  public void biasGeluBackward(
      DeviceVector d, DeviceVector dBias, DeviceVector slope, int rows, int width) {
    long n = (long) rows * width;
    long sums = gpu.floatInput("dBias", dBias, width);
    long s = gpu.input(mixed, "slope", slope, n);
    long p = gpu.input(mixed, "d", d, n);
    columnSums(sums, p, s, rows, width);
    gpu.wroteFloat(dBias, width);
    gpu.wrote(mixed, d, n);
  }

  @Override
  public void biasRelu(DeviceVector x, DeviceVector bias, int rows, int width) {
    biased("bias_relu_f", "bias_relu_b", x, bias, rows, width);
  }

  @Override
  public void reluBackward(DeviceVector d, DeviceVector out, long count) {
    activationBackward("relu_backward_f", "relu_backward_b", d, out, count);
  }

  /** d ← f(d, out). */
  private void activationBackward(
      String floats, String bfloats, DeviceVector d, DeviceVector out, long n) {
    long y = gpu.input(mixed, "out", out, n);
    long p = gpu.input(mixed, "d", d, n);
    boolean wide = GpuContext.wide(gpu.wideAddress(y), gpu.wideAddress(p));
    gpu.threadStream().with(p, y, n).and(wide).runOver(kernel(floats, bfloats), n, wide);
    gpu.wrote(mixed, d, n);
  }

  @Override
  public void biasTanh(DeviceVector x, DeviceVector bias, int rows, int width) {
    biased("bias_tanh_f", "bias_tanh_b", x, bias, rows, width);
  }

  @Override
  public void tanhBackward(DeviceVector d, DeviceVector out, long count) {
    activationBackward("tanh_backward_f", "tanh_backward_b", d, out, count);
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
    norm(out, null, mean, rstd, in, null, null, gamma, beta, rows, width);
  }

  /** The input is float32; the output is in the format for matrix products. */
  private void norm(
      DeviceVector out,
      @Nullable DeviceVector sum,
      DeviceVector mean,
      DeviceVector rstd,
      DeviceVector in,
      @Nullable DeviceVector branch,
      @Nullable DeviceVector bias,
      DeviceVector gamma,
      DeviceVector beta,
      int count,
      int width) {
    long n = (long) count * width;
    long x = gpu.floatInput("in", in, n);
    long y = branch == null ? 0 : gpu.input(mixed, "branch", branch, n);
    long b = bias == null ? 0 : gpu.floatInput("bias", bias, width);
    long g = gpu.floatInput("gamma", gamma, width);
    long shift = gpu.floatInput("beta", beta, width);
    long to = gpu.output(mixed, "out", out, n);
    long total = sum == null ? 0 : gpu.floatOutput("sum", sum, n);
    long mu = gpu.floatOutput("mean", mean, count);
    long scale = gpu.floatOutput("rstd", rstd, count);
    boolean wide =
        width % 4 == 0
            && GpuContext.wide(x, b, g, shift, total, gpu.wideAddress(y), gpu.wideAddress(to));
    int row = 4 * ((width + 3) / 4 * 4);
    int warps = normWarps(row);
    int blocks = Math.clamp((count + warps - 1L) / warps, 1, 16 * gpu.multiprocessors);
    gpu.threadStream()
        .with(to, total, mu, scale)
        .and(x)
        .and(y)
        .and(b)
        .and(g)
        .and(shift)
        .and(count, width)
        .and(wide)
        .run(mixed ? "layer_norm_b" : "layer_norm_f", blocks, 1, 1, 32 * warps, warps * row);
    gpu.wrote(mixed, out, n);
    gpu.wroteFloat(mean, count);
    gpu.wroteFloat(rstd, count);
    if (sum != null) {
      gpu.wroteFloat(sum, n);
    }
  }

  /** Warps per block, where each needs {@code bytes} of shared memory. */
  private static int normWarps(int bytes) {
    return Math.clamp(SHARED_BYTES / bytes, 1, MAX_NORM_WARPS);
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
    norm(out, sum, mean, rstd, in, branch, bias, gamma, beta, rows, width);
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
    long d = gpu.input(mixed, "dOut", dOut, n);
    long x = gpu.floatInput("in", in, n);
    long mu = gpu.floatInput("mean", mean, rows);
    long scale = gpu.floatInput("rstd", rstd, rows);
    long g = gpu.floatInput("gamma", gamma, width);
    long sumGamma = gpu.floatInput("dGamma", dGamma, width);
    long sumBeta = gpu.floatInput("dBeta", dBeta, width);
    long to = accumulate ? gpu.floatInput("dIn", dIn, n) : gpu.floatOutput("dIn", dIn, n);
    long copy = mixed ? gpu.bfloatOutput("dIn", dIn, n) : 0;
    boolean wide = width % 4 == 0 && GpuContext.wide(x, g, to, gpu.wideAddress(d), copy << 1);
    int each = 8 * ((width + 3) / 4 * 4);
    int warps = normWarps(each);
    // Each block writes partial sums to the thread's working space.
    int limit = (int) Math.clamp(ThreadStream.SCRATCH / (8L * width), 1, 12L * gpu.multiprocessors);
    int blocks = Math.clamp((rows + warps - 1L) / warps, 1, limit);
    ThreadStream stream = gpu.threadStream();
    long partial = stream.scratch(8L * blocks * width);
    String kernel = kernel("layer_norm_backward_f", "layer_norm_backward_b");
    stream
        .with(to, copy, partial, d)
        .and(x)
        .and(mu)
        .and(scale)
        .and(g)
        .and(rows, width)
        .and(accumulate)
        .and(wide)
        .run(kernel, blocks, 1, 1, 32 * warps, warps * each);
    Reductions.finish(gpu, sumGamma, sumBeta, partial, blocks, width);
    wroteBoth(dIn, n);
    gpu.wroteFloat(dGamma, width);
    gpu.wroteFloat(dBeta, width);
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
    long n = (long) rows * width;
    long t = gpu.floatInput("tokens", tokens, rows);
    long table = gpu.floatInput("tokenTable", tokenTable, tokenTable.length());
    long positions =
        gpu.floatInput("positionTable", positionTable, (long) Math.min(rows, period) * width);
    long to = gpu.floatOutput("out", out, n);
    boolean wide = width % 4 == 0 && GpuContext.wide(table, positions, to);
    gpu.threadStream()
        .with(to, t, table, positions)
        .and(n)
        .and(period, width)
        .and(wide)
        .runOver("embedding", n, wide);
    gpu.wroteFloat(out, n);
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
    int positions = Math.min(rows, period);
    Reductions.addByToken(gpu, dTokenTable, tokens, dOut, rows, width);
    long d = gpu.floatInput("dOut", dOut, (long) rows * width);
    long place = gpu.floatInput("dPositionTable", dPositionTable, (long) positions * width);
    gpu.threadStream()
        .with(place, d)
        .and(rows, period, width)
        .run("embedding_positions", positions, (width + 255) / 256, 1, 256, 0);
    gpu.wroteFloat(dPositionTable, (long) positions * width);
  }

  @Override
  public long attentionKept(AttentionShape shape) {
    return CudaAttention.kept(shape);
  }

  @Override
  public long attentionScratch(AttentionShape shape) {
    return CudaAttention.kept(shape);
  }

  @Override
  public void attention(
      DeviceVector out, DeviceVector kept, DeviceVector qkv, AttentionShape shape) {
    attention.forward(out, kept, qkv, shape);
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
    attention.backward(dQkv, dOut, out, kept, qkv, scratch, shape);
  }

  @Override
  public double crossEntropy(DeviceVector logits, DeviceVector targets, int rows, int width) {
    return crossEntropy(logits, targets, rows, width, false, 0);
  }

  private double crossEntropy(
      DeviceVector logits, DeviceVector targets, int rows, int width, boolean back, float scale) {
    long n = (long) rows * width;
    long t = gpu.floatInput("targets", targets, rows);
    long p = gpu.input(mixed, "logits", logits, n);
    ThreadStream stream = gpu.threadStream();
    long result = stream.scratch(8 + 4L * rows);
    long losses = result + 8;
    boolean wide = width % 4 == 0 && GpuContext.wide(gpu.wideAddress(p));
    int threads = Math.clamp((width / (wide ? 4 : 1) + 31) / 32 * 32L, 32, 512);
    stream
        .with(p, losses, t)
        .and(width)
        .and(back)
        .and(scale)
        .and(wide)
        .run(kernel("cross_entropy_f", "cross_entropy_b"), rows, 1, 1, threads, 0);
    stream.with(result, losses).and(rows).run("sum_floats", 1, 1, 1, 512, 0);
    if (back) {
      gpu.wrote(mixed, logits, n);
    }
    return Reductions.fetch(stream, result);
  }

  @Override
  public double crossEntropyBackward(
      DeviceVector logits, DeviceVector targets, int rows, int width, float gradientScale) {
    return crossEntropy(logits, targets, rows, width, true, gradientScale);
  }

  @Override
  public void sgdStep(
      DeviceVector x, DeviceVector g, double rate, double decay, double gradientScale) {
    long n = x.length();
    long d = gpu.floatInput("g", g, n);
    long p = gpu.floatInput("x", x, n);
    long copy = bfloatCopy(x, n);
    boolean wide = GpuContext.wide(p, d, copy << 1);
    gpu.threadStream()
        .with(p, copy, d)
        .and((float) rate)
        .and((float) decay)
        .and((float) gradientScale)
        .and(n)
        .and(wide)
        .runOver("sgd_step", n, wide);
    wroteBoth(x, n);
  }

  /** Address at which a step also stores the new parameters in bfloat16; 0 if not needed. */
  private long bfloatCopy(DeviceVector x, long n) {
    return gpu.mixed ? gpu.bfloatOutput("x", x, n) : 0;
  }

  private void wroteBoth(DeviceVector x, long n) {
    gpu.wrote(x, n, ArenaFormats.FLOAT32 | ArenaFormats.BFLOAT16);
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
    long n = x.length();
    long d = gpu.floatInput("g", g, n);
    long first = gpu.floatInput("m", m, n);
    long p = gpu.floatInput("x", x, n);
    long copy = bfloatCopy(x, n);
    boolean wide = GpuContext.wide(p, d, first, copy << 1);
    gpu.threadStream()
        .with(p, copy, first, d)
        .and((float) rate)
        .and((float) momentum)
        .and(nesterov)
        .and((float) decay)
        .and((float) gradientScale)
        .and(n)
        .and(wide)
        .runOver("momentum_step", n, wide);
    gpu.wroteFloat(m, n);
    wroteBoth(x, n);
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
    long n = x.length();
    long d = gpu.floatInput("g", g, n);
    long first = gpu.floatInput("m", m, n);
    long second = gpu.floatInput("v", v, n);
    long p = gpu.floatInput("x", x, n);
    long copy = bfloatCopy(x, n);
    boolean wide = GpuContext.wide(p, d, first, second, copy << 1);
    gpu.threadStream()
        .with(p, copy, first, second)
        .and(d)
        .and((float) beta1)
        .and((float) beta2)
        .and((float) epsilon)
        .and((float) (1 - rate * weightDecay))
        .and((float) (rate / (1 - Math.pow(beta1, step))))
        .and((float) (1 / Math.sqrt(1 - Math.pow(beta2, step))))
        .and((float) gradientScale)
        .and(n)
        .and(wide)
        .runOver("adamw_step", n, wide);
    gpu.wroteFloat(m, n);
    gpu.wroteFloat(v, n);
    wroteBoth(x, n);
  }

  @Override
  public void close() {
    codecs.close();
    gpu.close();
  }
}
