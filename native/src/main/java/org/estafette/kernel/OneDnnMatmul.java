package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * oneDNN's matmul primitive for one shape: C ← op(A)·op(B), or C ← C + op(A)·op(B). A and B are
 * dense, in bfloat16 or float32; sums and C are float32. For one thread at a time, after {@link
 * OneDnn#load}.
 */
final class OneDnnMatmul implements AutoCloseable {
  // Constants of dnnl_types.h and dnnl_common_types.h.
  private static final int ISA_AVX512 = 0x27;
  private static final int ISA_AVX512_BF16 = 0xe7;
  private static final int ISA_AMX = 0xfef;
  private static final int CPU = 1;
  private static final int IN_ORDER = 1;
  private static final int BF16 = 2;
  private static final int F32 = 3;
  private static final int SCRATCHPAD_OF_USER = 1;
  private static final int QUERY_SCRATCHPAD = 136;
  private static final long ALLOCATE = -1;

  /** DNNL_ARG_SRC, _WEIGHTS, _DST and _SCRATCHPAD. */
  private static final int[] ARGUMENTS = {1, 33, 17, 80};

  private static final MethodHandle SET_DATA =
      OneDnn.function(
          "dnnl_memory_set_data_handle", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG));
  private static final MethodHandle EXECUTE =
      OneDnn.function(
          "dnnl_primitive_execute",
          FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG));
  private static final Map<String, MethodHandle> FUNCTIONS = new ConcurrentHashMap<>();
  private static final Cleaner CLEANER = Cleaner.create();
  private static final int ISA = (int) call(JAVA_INT, "dnnl_get_effective_cpu_isa");
  private static final long ENGINE = create("dnnl_engine_create", CPU, 0L);

  /**
   * The shape that a primitive is compiled for; see {@link Gemm#sgemm}.
   *
   * @param accumulate whether the product is added to C
   */
  record Shape(boolean transA, boolean transB, int m, int n, int k, int ldc, boolean accumulate) {
    /** Like {@code equals}, without allocating the other shape. */
    boolean is(boolean transA, boolean transB, int m, int n, int k, int ldc, boolean accumulate) {
      return this.m == m
          && this.n == n
          && this.k == k
          && this.ldc == ldc
          && this.transA == transA
          && this.transB == transB
          && this.accumulate == accumulate;
    }
  }

  final Shape shape;
  private final Cleaner.Cleanable release;
  private final long primitive;
  private final long stream;
  private final long[] memories;

  /** An array of dnnl_exec_arg_t: an int and a pointer each. */
  private final MemorySegment arguments = Arena.ofAuto().allocate(JAVA_LONG, 2L * ARGUMENTS.length);

  /**
   * Compiles the primitive, which takes about a millisecond.
   *
   * @param bfloat16 whether A and B are in bfloat16; needs {@link #acceptsBfloat16}
   */
  OneDnnMatmul(Shape shape, boolean bfloat16) {
    OneDnn.ensureOneThread();
    Owned owned = new Owned();
    this.shape = shape;
    this.release = CLEANER.register(this, owned);
    int type = bfloat16 ? BF16 : F32;
    long a = owned.operand(shape.m(), shape.k(), shape.transA(), type);
    long b = owned.operand(shape.k(), shape.n(), shape.transB(), type);
    long c = owned.matrix(shape.m(), shape.n(), shape.ldc(), 1, F32);

    long attributes = owned.create("primitive_attr");
    // The library's own scratchpad belongs to a thread, and the cleaner runs on another.
    check("dnnl_primitive_attr_set_scratchpad_mode", attributes, SCRATCHPAD_OF_USER);
    if (shape.accumulate()) {
      long sum = owned.create("post_ops");
      check("dnnl_post_ops_append_sum", sum, 1f, 0, 0);
      check("dnnl_primitive_attr_set_post_ops", attributes, sum);
    }
    long description =
        owned.add(
            "primitive_desc",
            create("dnnl_matmul_primitive_desc_create", ENGINE, a, b, 0L, c, attributes));
    long scratchpad =
        (long) call(JAVA_LONG, "dnnl_primitive_desc_query_md", description, QUERY_SCRATCHPAD, 0);
    this.primitive = owned.create("primitive", description);
    this.stream = owned.create("stream", ENGINE, IN_ORDER);
    this.memories =
        new long[] {
          owned.create("memory", a, ENGINE, 0L),
          owned.create("memory", b, ENGINE, 0L),
          owned.create("memory", c, ENGINE, 0L),
          owned.create("memory", scratchpad, ENGINE, ALLOCATE)
        };
    for (int i = 0; i < ARGUMENTS.length; i++) {
      arguments.setAtIndex(JAVA_LONG, 2L * i, ARGUMENTS[i]);
      arguments.setAtIndex(JAVA_LONG, 2L * i + 1, memories[i]);
    }
  }

  /** The processor's bfloat16 instruction set; empty if it has none. */
  static String units() {
    return has(ISA_AMX) ? "AMX" : has(ISA_AVX512_BF16) ? "AVX512-BF16" : "";
  }

  /** Whether oneDNN multiplies bfloat16 here at all: with plain AVX-512 it does, slowly. */
  static boolean acceptsBfloat16() {
    return has(ISA_AVX512);
  }

  private static boolean has(int instructions) {
    return (ISA & instructions) == instructions;
  }

  /** Computes the product of the matrices at these addresses. */
  void multiply(long a, long b, long c) {
    int status;
    try {
      status = (int) SET_DATA.invokeExact(memories[0], a);
      status |= (int) SET_DATA.invokeExact(memories[1], b);
      status |= (int) SET_DATA.invokeExact(memories[2], c);
      // With OpenMP, execution is synchronous.
      status |= (int) EXECUTE.invokeExact(primitive, stream, ARGUMENTS.length, arguments.address());
    } catch (Throwable e) {
      throw new IllegalStateException("oneDNN's matmul could not be called", e);
    }
    Reference.reachabilityFence(this);
    if (status != 0) {
      throw failure("matmul of " + shape, status);
    }
  }

  @Override
  public void close() {
    release.clean();
  }

  /** Objects of the library; running it destroys them, the newest first. */
  private static final class Owned implements Runnable {
    private final Deque<Runnable> destructors = new ArrayDeque<>();

    long add(String kind, long object) {
      destructors.push(() -> check("dnnl_" + kind + "_destroy", object));
      return object;
    }

    long create(String kind, Object... arguments) {
      return add(kind, OneDnnMatmul.create("dnnl_" + kind + "_create", arguments));
    }

    long operand(int rows, int columns, boolean transposed, int type) {
      return transposed
          ? matrix(rows, columns, 1, rows, type)
          : matrix(rows, columns, columns, 1, type);
    }

    long matrix(long rows, long columns, long rowStride, long columnStride, int type) {
      try (Arena arena = Arena.ofConfined()) {
        long sizes = arena.allocateFrom(JAVA_LONG, rows, columns).address();
        long strides = arena.allocateFrom(JAVA_LONG, rowStride, columnStride).address();
        return add(
            "memory_desc",
            OneDnnMatmul.create("dnnl_memory_desc_create_with_strides", 2, sizes, type, strides));
      }
    }

    @Override
    public void run() {
      destructors.forEach(Runnable::run);
    }
  }

  /** Calls a function that returns an object through its first parameter. */
  private static long create(String function, Object... others) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment object = arena.allocate(JAVA_LONG);
      check(function, Stream.concat(Stream.of(object.address()), Stream.of(others)).toArray());
      return object.get(JAVA_LONG, 0);
    }
  }

  private static void check(String function, Object... arguments) {
    int status = (int) call(JAVA_INT, function, arguments);
    if (status != 0) {
      throw failure(function, status);
    }
  }

  /** For calls off the hot path: the arguments' types are the function's signature. */
  private static Object call(ValueLayout result, String function, Object... arguments) {
    ValueLayout[] types =
        Stream.of(arguments)
            .map(a -> a instanceof Long ? JAVA_LONG : a instanceof Float ? JAVA_FLOAT : JAVA_INT)
            .toArray(ValueLayout[]::new);
    try {
      return FUNCTIONS
          .computeIfAbsent(function, f -> OneDnn.function(f, FunctionDescriptor.of(result, types)))
          .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException(function + " could not be called", e);
    }
  }

  private static IllegalStateException failure(String what, int status) {
    return new IllegalStateException(
        "oneDNN: "
            + what
            + " returned status="
            + status
            + " (expected 0); set compute.precision=float32");
  }
}
