package org.estafette.memory;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import org.apiguardian.api.API;
import org.estafette.kernel.AdamStep;
import org.estafette.kernel.LinearStep;
import org.estafette.kernel.ParallelCopy;
import org.estafette.kernel.ParallelOuterKernels;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * An off-heap vector of float32, used for training. Its memory is freed once the vector and all its
 * views have been garbage-collected; there is no close method.
 *
 * <p>Kernels that take {@link #address()} must keep the vector reachable during the call ({@link
 * Reference#reachabilityFence}).
 */
// No finally block is needed around the fences: if a kernel throws, nothing uses the memory
// afterwards.
@API(status = API.Status.STABLE)
public final class Float32Vector implements FlatVector {
  private static final ValueLayout.OfFloat F32 = ValueLayout.JAVA_FLOAT;
  private static final ParallelOuterKernels KERNELS = ParallelOuterKernels.INSTANCE;
  private static final long[] NONE = {};

  private final MemorySegment segment;
  private final long address;
  private final long length;
  private long[] operands = NONE;

  private Float32Vector(MemorySegment segment) {
    this.segment = segment;
    this.address = segment.address();
    this.length = segment.byteSize() / Float.BYTES;
  }

  /**
   * A vector of zeros, aligned to 64 bytes.
   *
   * @throws IllegalArgumentException if {@code length} is negative
   * @throws OutOfMemoryError if the limit of direct memory ({@code -XX:MaxDirectMemorySize}, by
   *     default the heap size) is reached
   */
  public static Float32Vector allocate(long length) {
    if (length < 0) {
      throw new IllegalArgumentException("length=" + length + " (expected >= 0)");
    }
    return new Float32Vector(OffHeap.allocate(Math.multiplyExact(length, (long) Float.BYTES)));
  }

  /**
   * A vector over the floats of {@code segment}, in native byte order, without copying. It keeps
   * the segment reachable, but must not be used after the segment's arena is closed.
   *
   * @throws IllegalArgumentException if the segment is on the heap, is not a whole number of floats
   *     or does not start at a multiple of 4
   */
  public static Float32Vector wrap(MemorySegment segment) {
    if (!segment.isNative()) {
      throw new IllegalArgumentException(
          "segment=" + segment + " (expected memory outside the heap)");
    }
    if (segment.byteSize() % Float.BYTES != 0 || segment.address() % Float.BYTES != 0) {
      throw new IllegalArgumentException(
          Texts.format(
              "segment: address=%s, bytes=%s (expected multiples of %s)",
              segment.address(), segment.byteSize(), Float.BYTES));
    }
    return new Float32Vector(segment);
  }

  /** The memory, {@code 4·length} bytes. */
  public MemorySegment segment() {
    return segment;
  }

  /** Address of element 0. */
  public long address() {
    return address;
  }

  /**
   * A view of one tensor: the same memory, {@code spec.size()} elements.
   *
   * @throws IllegalArgumentException if the tensor extends past the end of this vector
   */
  public Float32Vector view(TensorSpec spec) {
    if (spec.offset() + spec.size() > length) {
      throw new IllegalArgumentException(
          Texts.format(
              "tensor %s: offset=%s, size=%s (expected to end within length=%s)",
              spec.name(), spec.offset(), spec.size(), length));
    }
    return new Float32Vector(
        segment.asSlice(spec.offset() * Float.BYTES, spec.size() * Float.BYTES));
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public double get(long index) {
    return segment.getAtIndex(F32, index);
  }

  @Override
  public void set(long index, double value) {
    segment.setAtIndex(F32, index, (float) value);
  }

  @Override
  public void fill(double value) {
    KERNELS.fill(address, length, (float) value);
    Reference.reachabilityFence(this);
  }

  @Override
  public void copyFrom(FlatVector source) {
    if (source.length() != length) {
      throw Operands.wrongLength("source", source, length);
    }
    switch (source) {
      case Float32Vector f -> ParallelCopy.bytes(f.segment, 0, segment, 0, segment.byteSize());
      case Float64Vector d -> {
        double[] from = d.array();
        for (int i = 0; i < from.length; i++) {
          segment.setAtIndex(F32, i, (float) from[i]);
        }
      }
    }
  }

  @Override
  public void scale(double a) {
    KERNELS.scale(address, length, (float) a);
    Reference.reachabilityFence(this);
  }

  @Override
  public void axpy(double a, FlatVector x) {
    Float32Vector from = like("x", x);
    KERNELS.axpy(address, from.address, length, (float) a);
    Reference.reachabilityFence(this);
    Reference.reachabilityFence(from);
  }

  @Override
  public void difference(FlatVector a, FlatVector b) {
    Float32Vector minuend = like("a", a);
    Float32Vector subtrahend = like("b", b);
    KERNELS.difference(address, minuend.address, subtrahend.address, length);
    Reference.reachabilityFence(this);
    Reference.reachabilityFence(minuend);
    Reference.reachabilityFence(subtrahend);
  }

  @Override
  public void weightedSum(FlatVector[] xs, double[] weights, int count) {
    Operands.checkCount(count, xs.length, "xs");
    Operands.checkCount(count, weights.length, "weights");
    long[] addresses = addresses("xs", xs, count);
    KERNELS.weightedSum(address, addresses, weights, count, length);
    Reference.reachabilityFence(this);
    Reference.reachabilityFence(xs);
  }

  @Override
  public void trimmedMean(FlatVector[] xs, int count, int trim) {
    Operands.checkCount(count, xs.length, "xs");
    Operands.checkTrim(count, trim);
    long[] addresses = addresses("xs", xs, count);
    KERNELS.trimmedMean(address, addresses, count, trim, length);
    Reference.reachabilityFence(this);
    Reference.reachabilityFence(xs);
  }

  @Override
  public void gram(FlatVector[] xs, int count, double[] into) {
    Operands.checkCount(count, xs.length, "xs");
    Operands.checkCount(count * count, into.length, "into");
    long[] addresses = addresses("xs", xs, count);
    KERNELS.gram(addresses, count, length, into);
    Operands.mirror(into, count);
    Reference.reachabilityFence(xs);
  }

  @Override
  public double dot(FlatVector other) {
    Float32Vector that = like("other", other);
    double sum = KERNELS.dot(address, that.address, length);
    Reference.reachabilityFence(this);
    Reference.reachabilityFence(that);
    return sum;
  }

  @Override
  public boolean isFinite() {
    boolean finite = KERNELS.isFinite(address, length);
    Reference.reachabilityFence(this);
    return finite;
  }

  @Override
  public void delayCompensate(double lambda, FlatVector now, FlatVector atPull) {
    Float32Vector current = like("now", now);
    Float32Vector pulled = like("atPull", atPull);
    KERNELS.delayCompensate(address, current.address, pulled.address, length, (float) lambda);
    Reference.reachabilityFence(this);
    Reference.reachabilityFence(current);
    Reference.reachabilityFence(pulled);
  }

  @Override
  public void linearSteps(
      @Nullable FlatVector momentum,
      @Nullable FlatVector buffer,
      FlatVector[] pushes,
      LinearStep[] steps,
      int count) {
    Operands.checkSteps(momentum, buffer, pushes, steps, count);
    Float32Vector m = momentum == null ? this : like("momentum", momentum);
    Float32Vector b = buffer == null ? this : like("buffer", buffer);
    long[] addresses = addresses("pushes", pushes, count);
    KERNELS.linearSteps(address, m.address, b.address, addresses, steps, count, length);
    Reference.reachabilityFence(this);
    Reference.reachabilityFence(m);
    Reference.reachabilityFence(b);
    Reference.reachabilityFence(pushes);
  }

  @Override
  public void adamStep(FlatVector m, FlatVector v, FlatVector gradient, AdamStep step) {
    Float32Vector first = like("m", m);
    Float32Vector second = like("v", v);
    Float32Vector g = like("gradient", gradient);
    KERNELS.adamStep(address, first.address, second.address, g.address, step, length);
    Reference.reachabilityFence(this);
    Reference.reachabilityFence(first);
    Reference.reachabilityFence(second);
    Reference.reachabilityFence(g);
  }

  @Override
  public String toString() {
    return Operands.describe(this);
  }

  private long[] addresses(String name, FlatVector[] vectors, int count) {
    if (operands.length < count) {
      operands = new long[Math.max(8, count)];
    }
    for (int j = 0; j < count; j++) {
      operands[j] = like(name, vectors[j]).address;
    }
    return operands;
  }

  private Float32Vector like(String name, FlatVector other) {
    if (!(other instanceof Float32Vector that)) {
      throw Operands.wrongPrecision(name, other, precision());
    }
    if (that.length != length) {
      throw Operands.wrongLength(name, other, length);
    }
    return that;
  }
}
