package org.estafette.device;

import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.jspecify.annotations.Nullable;

/**
 * A processor with its memory, and the operations from which models and inner optimizers are built.
 * Models are written once against this interface.
 *
 * <p>Matrices are row-major and contiguous. Names that start with d are gradients of the loss; "+="
 * accumulates. Operations may be asynchronous, but run in the order of the calls; {@link
 * #download}, {@link #synchronize} and operations that return a number wait for completion.
 * Operations do not allocate and are deterministic on a given device. Vectors may be longer than an
 * operation needs; if one is shorter, {@link IllegalArgumentException} is thrown before anything
 * changes.
 *
 * <p>Several threads may use a device as long as they use different vectors. The CPU computes on
 * the calling thread and on as many of the {@link org.estafette.kernel.ComputeThreads} as that
 * thread's limit allows. Its results do not depend on their number.
 */
@API(status = API.Status.STABLE)
public interface Device extends AutoCloseable {
  /** The name for {@link Devices#open}, such as {@code cpu} or {@code cuda:0}. */
  String name();

  /** A description of processor, memory and libraries. */
  String description();

  /**
   * Memory use and utilisation; null if unknown, and for the CPU, which is measured per process.
   */
  default @Nullable DeviceUse use() {
    return null;
  }

  /**
   * Bytes that can still be allocated in a memory of its own, such as a GPU's; {@link
   * Long#MAX_VALUE} if unknown.
   */
  default long freeBytes() {
    return Long.MAX_VALUE;
  }

  /** What an element of an {@linkplain #allocate arena} takes of {@link #freeBytes}. */
  default int bytesPerElement() {
    return Float.BYTES;
  }

  /** What each thread that uses this device takes of {@link #freeBytes}. */
  default long bytesPerThread() {
    return 0;
  }

  /** An arena or a frozen matrix may be rounded up to a multiple of so many bytes. */
  default long allocationUnit() {
    return 1;
  }

  /**
   * Number of rows (tokens) that a model should pass through its layers at once: large enough for
   * efficient matrix products, small enough for the activations to stay in fast memory.
   *
   * @param width elements of a row
   */
  int preferredRows(int width);

  /** Further operations, whose interface an extension defines; empty if this device lacks them. */
  default <T> Optional<T> operations(Class<T> type) {
    return Optional.empty();
  }

  /** The operations of decoders like Llama: RMS norm, rotary positions, SwiGLU. */
  DecoderOps decoder();

  /** The compression kernels; by default the CPU's. */
  default CodecOps codecs() {
    return CodecOps.host();
  }

  /**
   * Allocates memory.
   *
   * @param purpose what the memory is for; used in the error message
   * @param elements number of 4-byte elements
   * @throws DeviceMemoryException if the device has too little memory
   */
  DeviceArena allocate(String purpose, long elements);

  /** Copies {@code source} into the first elements of {@code target}. */
  void upload(Float32Vector source, DeviceVector target);

  /** Copies {@code count} ints, starting at index {@code from}. */
  void upload(int[] source, int from, int count, DeviceVector target);

  /** Copies {@code count} floats, starting at index {@code from}. */
  void upload(float[] source, int from, int count, DeviceVector target);

  /** Copies the first {@code target.length()} elements of {@code source} into {@code target}. */
  void download(DeviceVector source, Float32Vector target);

  /** Copies the first {@code count} floats of {@code source}. */
  void download(DeviceVector source, float[] target, int count);

  /**
   * Starts an asynchronous copy of the first {@code target.length()} elements of {@code source},
   * after all operations queued so far. Until the copy has been awaited, {@code source} must not be
   * written and {@code target} must not be used. The default implementation copies synchronously.
   */
  default PendingCopy startDownload(DeviceVector source, Float32Vector target) {
    download(source, target);
    return PendingCopy.DONE;
  }

  /**
   * Starts an asynchronous copy of {@code source} into the first elements of {@code target}, after
   * all operations queued so far. Until the copy has been awaited, {@code target} must not be used
   * and {@code source} must not be written. The default implementation copies synchronously.
   */
  default PendingCopy startUpload(Float32Vector source, DeviceVector target) {
    upload(source, target);
    return PendingCopy.DONE;
  }

  /** Waits until all queued operations are done. */
  void synchronize();

  /**
   * The same memory as a host vector, if the host can read and write it directly; null otherwise.
   * Not to be used after the arena is closed.
   */
  default @Nullable Float32Vector onHost(DeviceVector x) {
    return null;
  }

  /** x = value. */
  void fill(DeviceVector x, float value);

  /** to = from, over the length of {@code to}. */
  void copy(DeviceVector from, DeviceVector to);

  /** x = factor·x. */
  void scale(DeviceVector x, float factor);

  /** out = a + b, over the length of {@code out}. */
  void add(DeviceVector out, DeviceVector a, DeviceVector b);

  /** out = a − b, over the length of {@code out}. */
  void subtract(DeviceVector out, DeviceVector a, DeviceVector b);

  /** y += a·x, over the length of {@code y}. */
  void axpy(float a, DeviceVector x, DeviceVector y);

  /**
   * x = Q(x): block-wise stochastic quantization, which is unbiased (see {@link
   * org.estafette.kernel.BlockQuantizer}). The result is identical on all devices.
   *
   * @param bits bits per element: 8 or 4
   * @param key seed of the random numbers
   */
  void quantize(DeviceVector x, int bits, long key);

  /** Σ x², accumulated in more than float32 precision. */
  double squaredNorm(DeviceVector x);

  /** Σ a·b over the length of {@code a}. */
  double dot(DeviceVector a, DeviceVector b);

  /**
   * C = op(A)·op(B), or C += op(A)·op(B) if {@code accumulate}.
   *
   * @param transA whether A is stored k×m instead of m×k
   * @param transB whether B is stored n×k instead of k×n
   */
  default void multiply(
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      DeviceVector a,
      DeviceVector b,
      boolean accumulate,
      DeviceVector c) {
    multiplyBlocks(transA, transB, m, n, k, a, transA ? m : k, b, transB ? k : n, accumulate, c, n);
  }

  /**
   * As {@link #multiply} without accumulation, but in float32 even if the device computes in mixed
   * precision.
   */
  void multiplyInFloat32(
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      DeviceVector a,
      DeviceVector b,
      DeviceVector c);

  /**
   * As {@link #multiply}, for matrices that are blocks of wider ones. Each vector begins with its
   * block's first element.
   *
   * @param aWidth elements from one stored row of A to the next
   * @param bWidth the same for B
   * @param cWidth the same for C
   */
  void multiplyBlocks(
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
      int cWidth);

  /**
   * Makes matrices available as one, the rows of each below those of the one before.
   *
   * @param parts have the same number of columns, and are not written afterwards
   * @throws DeviceMemoryException if the device has too little memory
   */
  FrozenMatrix freeze(List<StoredMatrix> parts);

  /**
   * As {@link #freeze}, but the matrix takes memory only during an operation, if its parts are
   * mapped from files. A CPU holds {@link FrozenMatrix#STREAMED_BYTES} of it at a time; another
   * device gets a copy of it each time.
   */
  default FrozenMatrix stream(List<StoredMatrix> parts) {
    return new StreamedMatrix(this, parts);
  }

  /**
   * Whether a model should keep activations through {@link #toBfloat16}: products round their
   * operands like that anyway, and take much longer than the conversion.
   */
  default boolean prefersBfloat16Activations() {
    return false;
  }

  /**
   * Rounds {@code count} floats to bfloat16, to keep them in half the memory.
   *
   * @param to receives two of them in each element; only {@link #fromBfloat16} can read it
   */
  void toBfloat16(DeviceVector from, DeviceVector to, long count);

  /** Restores {@code count} floats from the result of {@link #toBfloat16}. */
  void fromBfloat16(DeviceVector from, DeviceVector to, long count);

  /**
   * Copies a block of {@code rows} × {@code columns} elements between matrices with rows of
   * different lengths. Both vectors begin with the block's first element.
   *
   * @param fromWidth elements from one row of {@code from} to the next
   * @param toWidth elements from one row of {@code to} to the next
   */
  void copyBlock(
      DeviceVector from, int fromWidth, DeviceVector to, int toWidth, int rows, int columns);

  /** x = x / (‖x‖ + epsilon), with the Euclidean norm. */
  default void normalize(DeviceVector x, float epsilon) {
    scale(x, (float) (1 / (Math.sqrt(squaredNorm(x)) + epsilon)));
  }

  /** x += bias in every row. */
  void addBias(DeviceVector x, DeviceVector bias, int rows, int width);

  /** dBias += column sums of dOut. */
  void biasGradient(DeviceVector dBias, DeviceVector dOut, int rows, int width);

  /**
   * out = GELU(x + bias), in the tanh approximation of GPT-2; then x = GELU′(x + bias), for the
   * gradient.
   */
  void biasGelu(DeviceVector out, DeviceVector x, DeviceVector bias, int rows, int width);

  /**
   * d = d·slope in place, where slope is the x written by {@link #biasGelu}; dBias += column sums
   * of d.
   */
  void biasGeluBackward(
      DeviceVector d, DeviceVector dBias, DeviceVector slope, int rows, int width);

  /** x = max(0, x + bias). */
  void biasRelu(DeviceVector x, DeviceVector bias, int rows, int width);

  /** d = d where out > 0, else 0. */
  void reluBackward(DeviceVector d, DeviceVector out, long count);

  /** x = tanh(x + bias). */
  void biasTanh(DeviceVector x, DeviceVector bias, int rows, int width);

  /** d = d·(1 − out²). */
  void tanhBackward(DeviceVector d, DeviceVector out, long count);

  /**
   * out = layer norm of the rows of {@code in}, epsilon 1e-5; mean and rstd, one value per row
   * each, are saved for the gradient.
   */
  void layerNorm(
      DeviceVector out,
      DeviceVector mean,
      DeviceVector rstd,
      DeviceVector in,
      DeviceVector gamma,
      DeviceVector beta,
      int rows,
      int width);

  /** sum = in + branch + bias; out = layer norm of sum. */
  void residualLayerNorm(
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
      int width);

  /** dIn = … (dIn += … if {@code accumulate}); dGamma += …; dBeta += …. */
  void layerNormBackward(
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
      boolean accumulate);

  /** out row r = tokenTable[tokens[r]] + positionTable[r mod period]. */
  void embedding(
      DeviceVector out,
      DeviceVector tokens,
      DeviceVector tokenTable,
      DeviceVector positionTable,
      int rows,
      int period,
      int width);

  /** dTokenTable[tokens[r]] += dOut row r; dPositionTable[r mod period] += dOut row r. */
  void embeddingBackward(
      DeviceVector dTokenTable,
      DeviceVector dPositionTable,
      DeviceVector tokens,
      DeviceVector dOut,
      int rows,
      int period,
      int width);

  /**
   * Elements that {@link #attention} saves for its gradient. They also suffice for fewer or shorter
   * sequences. The CPU saves nothing for long ones, and computes again what it needs.
   */
  long attentionKept(AttentionShape shape);

  /** Elements of working space that {@link #attentionBackward} needs. */
  long attentionScratch(AttentionShape shape);

  /**
   * Causal multi-head attention, per sequence and head:
   *
   * <pre>out = softmax(q·kᵀ/√headWidth, causal)·v</pre>
   *
   * @param out rows × width; the heads are adjacent
   * @param kept {@link #attentionKept} elements, saved for the gradient
   * @param qkv rows × {@link AttentionShape#inputWidth}: queries, keys and values, each with
   *     adjacent heads
   */
  void attention(DeviceVector out, DeviceVector kept, DeviceVector qkv, AttentionShape shape);

  /**
   * As {@link #attention}, for sequences that follow others in the same vectors.
   *
   * @param row the first row of {@code out} and {@code qkv} that belongs to them
   * @param keptAt the first element of {@code kept} that does
   */
  default void attention(
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      AttentionShape shape,
      int row,
      long keptAt) {
    attention(
        out.from((long) row * shape.width()),
        kept.from(keptAt),
        qkv.from((long) row * shape.inputWidth()),
        shape);
  }

  /**
   * As {@link #attention}, within each of several examples. Rows of {@code out} that the examples
   * call unused may stay unwritten.
   *
   * @param kept {@link #attentionKept} of a shape with at least as many rows, whose sequences are
   *     as long as any example
   */
  default void attention(
      DeviceVector out, DeviceVector kept, DeviceVector qkv, PackedExamples examples) {
    long keptAt = 0;
    for (int e = 0; e < examples.count(); e++) {
      attention(out, kept, qkv, examples.shape(e), examples.firstRow(e), keptAt);
      keptAt += attentionKept(examples.shape(e));
    }
  }

  /**
   * Gradient of {@link #attention}.
   *
   * @param dQkv rows × {@link AttentionShape#inputWidth}, overwritten
   * @param scratch {@link #attentionScratch} elements
   */
  void attentionBackward(
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch,
      AttentionShape shape);

  /**
   * As {@link #attentionBackward}, for sequences that follow others in the same vectors.
   *
   * @param row the first row that belongs to them
   * @param keptAt the first element of {@code kept} that does
   */
  default void attentionBackward(
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch,
      AttentionShape shape,
      int row,
      long keptAt) {
    long input = (long) row * shape.inputWidth();
    long output = (long) row * shape.width();
    attentionBackward(
        dQkv.from(input),
        dOut.from(output),
        out.from(output),
        kept.from(keptAt),
        qkv.from(input),
        scratch,
        shape);
  }

  /**
   * As {@link #attentionBackward}, within each of several examples.
   *
   * @param scratch {@link #attentionScratch} of the same shape as for {@code kept}
   */
  default void attentionBackward(
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch,
      PackedExamples examples) {
    long keptAt = 0;
    for (int e = 0; e < examples.count(); e++) {
      AttentionShape shape = examples.shape(e);
      attentionBackward(dQkv, dOut, out, kept, qkv, scratch, shape, examples.firstRow(e), keptAt);
      keptAt += attentionKept(shape);
    }
  }

  /**
   * Softmax cross-entropy of each row of logits with its target class.
   *
   * @param targets class indices, as ints
   * @return sum of the rows' losses, in nats
   */
  double crossEntropy(DeviceVector logits, DeviceVector targets, int rows, int width);

  /** As {@link #crossEntropy}; the logits become gradientScale·(softmax − onehot(target)). */
  double crossEntropyBackward(
      DeviceVector logits, DeviceVector targets, int rows, int width, float gradientScale);

  /** SGD, as in PyTorch: x −= rate·(gradientScale·g + decay·x). */
  void sgdStep(DeviceVector x, DeviceVector g, double rate, double decay, double gradientScale);

  /**
   * SGD with momentum, as in PyTorch without dampening: d = gradientScale·g + decay·x; m =
   * momentum·m + d; x −= rate·(nesterov ? d + momentum·m : m).
   */
  void momentumStep(
      DeviceVector x,
      DeviceVector m,
      DeviceVector g,
      double rate,
      double momentum,
      boolean nesterov,
      double decay,
      double gradientScale);

  /**
   * AdamW, as in PyTorch (see {@link org.estafette.kernel.AdamStep}).
   *
   * @param step t, counted from 1
   */
  void adamWStep(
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
      double gradientScale);

  /** Releases the device's own resources. Arenas must be closed separately. */
  @Override
  void close();
}
