package org.estafette.kernel;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Carries a kernel's operands to the {@link ComputeThreads}. A lambda that captured them would be
 * allocated in every call. So the caller lists them here, and each {@link Piece} reads its share of
 * them in the same order:
 *
 * <pre>
 * KernelCall.overRows(rows, width).split(x).with(bias)
 *     .run(kernels, (k, p) -> k.addBias(p.address(), p.address(), p.size(), p.width()));
 * </pre>
 *
 * <p>An instance belongs to its thread and is used again, so it must be run before the next call is
 * begun. A piece may make calls of its own. Sums are formed per piece and added in the order of the
 * pieces, so that no result depends on the number of threads.
 */
public final class KernelCall {
  /**
   * Elements per piece: about ten microseconds of work, far more than it costs to hand over. It is
   * a multiple of the blocks of all quantizers.
   */
  public static final int GRAIN = 1 << 15;

  private static final int MAX_OPERANDS = 16;
  private static final OuterKernels FLAT = OuterKernels.best();
  private static final ThreadLocal<KernelCall> CALLS = ThreadLocal.withInitial(KernelCall::new);

  /** The work on one piece. It must capture nothing. */
  @FunctionalInterface
  public interface Kernel<T> {
    /** Does the piece, with the object that was passed to {@link #run}. */
    void run(T target, Piece piece);
  }

  /** The operands for the first item, and the bytes by which they advance with each item. */
  private final long[] values = new long[MAX_OPERANDS];

  private final long[] strides = new long[MAX_OPERANDS];

  /** For an operand to which all pieces add, its elements; otherwise 0. */
  private final long[] summed = new long[MAX_OPERANDS];

  /** Where the partial sums of such an operand begin. */
  private final long[] partials = new long[MAX_OPERANDS];

  private final @Nullable Object[] objects = new Object[MAX_OPERANDS];
  private final Scratch scratch = new Scratch();
  private final ComputeThreads.Work work = this::runPiece;
  private final double[] total = new double[1];
  private double[] terms = {};
  private int termsPerPiece;
  private int operands;
  private long count;
  private long grain;
  private int width;
  private @Nullable Object target;

  /** Null unless this call is running. */
  private @Nullable Kernel<Object> kernel;

  /** The call that is reused when a piece of this one calls a kernel. */
  private @Nullable KernelCall inner;

  private KernelCall() {}

  public static KernelCall overElements(long count) {
    return over(count, 1, GRAIN);
  }

  public static KernelCall overRows(long rows, int width) {
    return over(rows, width, grain(width));
  }

  /** As {@link #overRows}, with so many rows to a piece that its own column sums cost little. */
  public static KernelCall overSummedRows(long rows, int width) {
    return over(rows, width, Math.max(16, grain(width)));
  }

  /** Begins a call on {@code count} items of {@code width} elements, {@code grain} to a piece. */
  public static KernelCall over(long count, int width, long grain) {
    KernelCall call = CALLS.get();
    while (call.kernel != null) {
      if (call.inner == null) {
        call.inner = new KernelCall();
      }
      call = call.inner;
    }
    call.count = count;
    call.width = width;
    call.grain = grain;
    call.operands = 0;
    return call;
  }

  /** Items per piece, if each takes as long as that many elements of a simple kernel. */
  public static long grain(long elements) {
    return Math.ceilDiv(GRAIN, Math.max(1, elements));
  }

  /** Adds the address of items of the call's width; a piece gets that of its first item. */
  public KernelCall split(long address) {
    return split(address, width);
  }

  /** Adds the address of items that are {@code stride} elements apart. */
  public KernelCall split(long address, long stride) {
    return operand(address, 4 * stride, 0);
  }

  /** Adds the address of a vector to which every piece adds, such as a matrix's column sums. */
  public KernelCall summed(long address, long elements) {
    return operand(address, 0, elements);
  }

  /** Adds an address or an integer that is the same for all pieces. */
  public KernelCall with(long value) {
    return operand(value, 0, 0);
  }

  public KernelCall with(boolean value) {
    return with(value ? 1 : 0);
  }

  public KernelCall withFloat(float value) {
    return with(Float.floatToRawIntBits(value));
  }

  /** Adds an object, which the pieces only read. */
  public KernelCall withObject(Object value) {
    objects[operands] = value;
    return with(0);
  }

  private KernelCall operand(long value, long stride, long elements) {
    values[operands] = value;
    strides[operands] = stride;
    summed[operands++] = elements;
    return this;
  }

  public <T> void run(T target, Kernel<T> kernel) {
    sums(total, 0, target, kernel);
  }

  /** Does all pieces, and returns the sum of what they pass to {@link Piece#add(double)}. */
  public <T> double sum(T target, Kernel<T> kernel) {
    sums(total, 1, target, kernel);
    return total[0];
  }

  /** Does all pieces, which form {@code size} sums with {@link Piece#add(int, double)}. */
  @SuppressWarnings("unchecked") // The kernel only ever gets this target.
  <T> void sums(double[] into, int size, T target, Kernel<T> kernel) {
    long pieces = count <= grain ? 1 : Math.ceilDiv(count, grain);
    reserveTerms(pieces, size);
    reservePartials(pieces - 1);
    this.target = target;
    this.kernel = (Kernel<Object>) kernel;
    try {
      ComputeThreads.run(work, count, grain);
      addPartials(pieces - 1);
    } finally {
      this.kernel = null;
      this.target = null;
      Arrays.fill(objects, 0, operands, null);
    }
    for (int i = 0; i < size; i++) {
      into[i] = 0;
      for (int piece = 0; piece < pieces; piece++) {
        into[i] += terms[piece * size + i];
      }
    }
  }

  private void reserveTerms(long pieces, int size) {
    int all = Math.toIntExact(pieces * size);
    if (terms.length < all) {
      terms = new double[all + all / 4];
    }
    Arrays.fill(terms, 0, all, 0);
    termsPerPiece = size;
  }

  /** The first piece adds to the operands themselves, and each of the others to its own vector. */
  private void reservePartials(long others) {
    long bytes = 0;
    for (int i = 0; i < operands; i++) {
      partials[i] = bytes;
      bytes += others * paddedBytes(summed[i]);
    }
    long address = scratch.reserve(bytes);
    for (int i = 0; i < operands; i++) {
      partials[i] += address;
    }
  }

  /** Whole cache lines, so that two threads never write the same one. */
  private static long paddedBytes(long elements) {
    return (4 * elements + 63) & -64;
  }

  private void addPartials(long others) {
    for (int i = 0; i < operands && others > 0; i++) {
      if (summed[i] > 0) {
        over(summed[i], 1, Math.max(1024, grain(others) & -16))
            .split(values[i])
            .split(partials[i])
            .with(others)
            .with(paddedBytes(summed[i]))
            .run(FLAT, KernelCall::addInOrder);
      }
    }
  }

  private static void addInOrder(OuterKernels kernels, Piece p) {
    long to = p.address();
    long first = p.address();
    int vectors = p.integer();
    long apart = p.longValue();
    for (int i = 0; i < vectors; i++) {
      kernels.axpy(to, first + i * apart, p.size(), 1);
    }
  }

  private void runPiece(long from, long to) {
    Piece piece = Piece.begin(this, from, to);
    try {
      for (int i = 0; i < operands && from > 0; i++) {
        if (summed[i] > 0) {
          FLAT.fill(value(i, from), summed[i], 0);
        }
      }
      Objects.requireNonNull(kernel).run(Objects.requireNonNull(target), piece);
    } finally {
      piece.end();
    }
  }

  /** An operand of the piece that begins with this item. */
  long value(int operand, long from) {
    Objects.checkIndex(operand, operands);
    return summed[operand] == 0 || from == 0
        ? values[operand] + from * strides[operand]
        : partials[operand] + (from / grain - 1) * paddedBytes(summed[operand]);
  }

  Object object(int operand) {
    return Objects.requireNonNull(objects[operand]);
  }

  int width() {
    return width;
  }

  void add(long from, int sum, double term) {
    terms[(int) (from / grain) * termsPerPiece + Objects.checkIndex(sum, termsPerPiece)] += term;
  }
}
