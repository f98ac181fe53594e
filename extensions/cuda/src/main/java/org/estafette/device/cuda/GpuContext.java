package org.estafette.device.cuda;

import static org.estafette.device.OperandChecks.need;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.device.ComputePrecision;
import org.estafette.device.DeviceLostException;
import org.estafette.device.DeviceMemoryException;
import org.estafette.device.DeviceUse;
import org.estafette.device.DeviceVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared state of a GPU: CUDA context, kernels, per-thread streams, and arenas with the formats
 * of their elements.
 */
final class GpuContext {
  private static final Logger LOG = LoggerFactory.getLogger(GpuContext.class);

  static final int BLOCK = 256;

  /** Memory left free for the driver and for modules loaded by cuBLAS. */
  private static final long RESERVE = 256L << 20;

  private static final int ALIGNMENT = 256;

  final CudaRuntime runtime;
  final int ordinal;
  final int architecture;
  final Kernels kernels;
  final int multiprocessors;
  final int sharedLimit;
  final boolean mixed;
  private final String description;
  private final long context;
  private final ThreadLocal<ThreadStream> threadStream = ThreadLocal.withInitial(this::open);

  /** The stream that a thread used last; its GPU's context is the thread's current context. */
  private static final ThreadLocal<@Nullable ThreadStream> CURRENT = new ThreadLocal<>();

  private final List<ThreadStream> threadStreams = new ArrayList<>();

  /** Sorted by address; copy-on-write. */
  private volatile CudaArena[] arenas = new CudaArena[0];

  private volatile boolean closing;
  private boolean closed;

  GpuContext(CudaRuntime runtime, int ordinal, ComputePrecision precision) {
    CudaDriver driver = runtime.driver();
    this.runtime = runtime;
    this.ordinal = ordinal;
    this.mixed = precision == ComputePrecision.BFLOAT16;
    this.multiprocessors = driver.attribute(CudaDriver.MULTIPROCESSORS, ordinal);
    this.sharedLimit = driver.attribute(CudaDriver.SHARED_MEMORY_OPTIN, ordinal);
    this.architecture = architecture(driver, ordinal);
    this.description =
        Texts.format(
            "%s, compute capability %.1f, %,d MiB; driver %d.%d; %s; %s; %s",
            driver.deviceName(ordinal),
            architecture / 10.0,
            driver.totalMemory(ordinal) >> 20,
            driver.version() / 1000,
            driver.version() % 1000 / 10,
            runtime.compiler().description(),
            runtime.blas().description(),
            precision);
    this.context = driver.retainContext(ordinal);
    makeCurrent();
    this.kernels = new Kernels(runtime, architecture, sharedLimit);
    runtime.pinned().open();
  }

  long freeBytes() {
    makeCurrent();
    return Math.max(0, runtime.driver().freeMemory() - RESERVE);
  }

  /** Null if the query fails. */
  @Nullable DeviceUse use() {
    CudaDriver driver = runtime.driver();
    try {
      makeCurrent();
      long used = driver.totalMemory(ordinal) - driver.freeMemory();
      String uuid = driver.uuid(ordinal);
      return new DeviceUse(uuid, used, runtime.load().busy(uuid));
    } catch (CudaException | DeviceLostException e) {
      return null; // The training thread gets the error, too.
    }
  }

  /** 90 for compute capability 9.0. */
  static int architecture(CudaDriver driver, int ordinal) {
    return 10 * driver.attribute(CudaDriver.MAJOR, ordinal)
        + driver.attribute(CudaDriver.MINOR, ordinal);
  }

  String name() {
    return "cuda:" + ordinal;
  }

  String description() {
    return description;
  }

  /** Returns the calling thread's stream and makes this GPU's context current. */
  ThreadStream threadStream() {
    ThreadStream last = CURRENT.get();
    if (last != null && last.gpu == this) {
      return last;
    }
    makeCurrent();
    ThreadStream mine = threadStream.get();
    CURRENT.set(mine);
    return mine;
  }

  private ThreadStream open() {
    synchronized (threadStreams) {
      if (closed) {
        throw new IllegalStateException(name() + " is closed");
      }
      closeTerminatedStreams();
      ThreadStream created = new ThreadStream(this);
      threadStreams.add(created);
      return created;
    }
  }

  private void closeTerminatedStreams() {
    threadStreams.removeIf(stream -> {
      boolean terminated = !stream.owner.isAlive();
      if (terminated) {
        stream.close();
      }
      return terminated;
    });
  }

  /**
   * Memory that creating the calling thread's stream will need; 0 if it exists. Frees the streams
   * of terminated threads first.
   */
  private long bytesOfNewStream() {
    makeCurrent();
    synchronized (threadStreams) {
      closeTerminatedStreams();
      boolean exists =
          threadStreams.stream().anyMatch(stream -> stream.owner == Thread.currentThread());
      return exists ? 0 : ThreadStream.bytes(architecture);
    }
  }

  void makeCurrent() {
    ThreadStream last = CURRENT.get();
    if (last == null || last.gpu != this) {
      CURRENT.remove();
      runtime.driver().makeCurrent(context);
    }
  }

  /** Number of blocks for a kernel over {@code n} elements. */
  int blocksFor(long n, boolean wide) {
    long threads = wide ? (n + 3) / 4 : n;
    return (int) Math.clamp((threads + BLOCK - 1) / BLOCK, 1, 8L * multiprocessors);
  }

  /** Allocates raw memory; reports clearly if there is too little. */
  long allocateBytes(String purpose, long bytes) {
    check(purpose, bytes, 0);
    try {
      return runtime.driver().allocate(bytes, purpose);
    } catch (CudaException e) {
      if (e.code() == 2) {
        throw outOfMemory(purpose, bytes, 0, runtime.driver().freeMemory());
      }
      throw e;
    }
  }

  /** Checks that there is room for {@code bytes} and {@code additional} bytes. */
  private void check(String purpose, long bytes, long additional) {
    makeCurrent();
    long free = runtime.driver().freeMemory();
    if (bytes > free - RESERVE - additional) {
      throw outOfMemory(purpose, bytes, additional, free);
    }
  }

  private DeviceMemoryException outOfMemory(
      String purpose, long bytes, long additional, long free) {
    return new DeviceMemoryException(
        Texts.format(
            "%s: %s needs %,d bytes%s, and %,d of %,d bytes are free, of which %,d are reserved for"
                + " the driver (expected it to fit in the rest; use a smaller batch, fewer workers"
                + " on this GPU or a smaller model)",
            name(),
            purpose,
            bytes + additional,
            additional == 0 ? "" : Texts.format(" with %,d of working space", additional),
            free,
            runtime.driver().totalMemory(ordinal),
            RESERVE));
  }

  CudaArena allocate(String purpose, long elements) {
    return allocate(purpose, elements, mixed);
  }

  /** An arena that is no operand, and so needs no second part in bfloat16. */
  CudaArena allocateUnconverted(String purpose, long bytes) {
    return allocate(purpose, Math.ceilDiv(bytes, Float.BYTES), false);
  }

  private CudaArena allocate(String purpose, long elements, boolean both) {
    if (closing) {
      throw new IllegalStateException(name() + " is closed");
    }
    long floatBytes = aligned(Math.multiplyExact(Math.max(elements, 16), 4L));
    long bytes = both ? floatBytes + aligned(floatBytes / 2) : floatBytes;
    check(purpose, bytes, bytesOfNewStream());
    ThreadStream stream = threadStream();
    long address = allocateBytes(purpose, bytes);
    runtime.driver().fill(address, 0, bytes / 4, stream.stream);
    stream.synchronize();
    CudaArena arena = new CudaArena(this, address, elements, both ? address + floatBytes : 0);
    synchronized (this) {
      CudaArena[] after = Arrays.copyOf(arenas, arenas.length + 1);
      after[arenas.length] = arena;
      Arrays.sort(after, (a, b) -> Long.compareUnsigned(a.all().address(), b.all().address()));
      arenas = after;
    }
    return arena;
  }

  private static long aligned(long bytes) {
    return (bytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  void free(CudaArena arena) {
    synchronized (this) {
      arenas = Arrays.stream(arenas).filter(a -> a != arena).toArray(CudaArena[]::new);
    }
    makeCurrent();
    // Waits for operations that still use the memory.
    runtime.driver().free(arena.all().address());
    closeIfUnused();
  }

  private CudaArena arena(String name, DeviceVector v) {
    CudaArena[] all = arenas;
    int low = 0;
    int high = all.length - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (Long.compareUnsigned(all[middle].all().address(), v.address()) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    if (high >= 0) {
      DeviceVector a = all[low].all();
      long from = v.address() - a.address();
      if (from >= 0 && from + 4 * v.length() <= 4 * a.length()) {
        return all[low];
      }
    }
    throw new IllegalArgumentException(
        name + " is not in this device's memory (expected a vector of an open arena)");
  }

  /** Address of an input operand in float32, converted if necessary. */
  long floatInput(String name, DeviceVector v, long n) {
    need(name, v, n);
    if (mixed) {
      CudaArena a = arena(name, v);
      long from = a.element(v.address());
      a.formats.ensure(from, from + n, ArenaFormats.FLOAT32, (f, t) -> convert(a, "widen", f, t));
    }
    return v.address();
  }

  /** Address of an input operand in bfloat16, converted if necessary. */
  long bfloatInput(String name, DeviceVector v, long n) {
    need(name, v, n);
    CudaArena a = arena(name, v);
    long from = a.element(v.address());
    a.formats.ensure(from, from + n, ArenaFormats.BFLOAT16, (f, t) -> convert(a, "narrow", f, t));
    return a.bfloats + 2 * from;
  }

  long input(boolean bfloat16, String name, DeviceVector v, long n) {
    return bfloat16 ? bfloatInput(name, v, n) : floatInput(name, v, n);
  }

  long floatOutput(String name, DeviceVector v, long n) {
    return need(name, v, n);
  }

  long bfloatOutput(String name, DeviceVector v, long n) {
    need(name, v, n);
    CudaArena a = arena(name, v);
    return a.bfloats + 2 * a.element(v.address());
  }

  long output(boolean bfloat16, String name, DeviceVector v, long n) {
    return bfloat16 ? bfloatOutput(name, v, n) : floatOutput(name, v, n);
  }

  /** Reports the formats in which the first {@code n} elements were written. */
  void wrote(DeviceVector v, long n, int formats) {
    if (mixed) {
      CudaArena a = arena("out", v);
      long from = a.element(v.address());
      a.formats.wrote(from, from + n, formats);
    }
  }

  void wroteFloat(DeviceVector v, long n) {
    wrote(v, n, ArenaFormats.FLOAT32);
  }

  void wrote(boolean bfloat16, DeviceVector v, long n) {
    wrote(v, n, bfloat16 ? ArenaFormats.BFLOAT16 : ArenaFormats.FLOAT32);
  }

  private void convert(CudaArena a, String kernel, long from, long to) {
    long floats = a.all().address() + 4 * from;
    long bfloats = a.bfloats + 2 * from;
    boolean narrow = kernel.equals("narrow");
    boolean wide = wide(floats, bfloats << 1);
    threadStream()
        .with(narrow ? bfloats : floats)
        .and(narrow ? floats : bfloats)
        .and(to - from)
        .and(wide)
        .runOver(kernel, to - from, wide);
  }

  /**
   * Whether operands at these float32 addresses can be accessed four elements at a time. Addresses
   * of bfloat16 operands must be doubled.
   */
  static boolean wide(long... addresses) {
    long bits = 0;
    for (long address : addresses) {
      bits |= address;
    }
    return (bits & 15) == 0;
  }

  /** The address of an operand in the compute precision, as {@link #wide} expects it. */
  long wideAddress(long address) {
    return mixed ? address << 1 : address;
  }

  /** See {@link CudaBlas#multiply}. The caller must report the result with {@link #wrote}. */
  void multiply(
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      long a,
      long b,
      boolean bfloat16,
      float beta,
      long c,
      boolean bfloatResult) {
    int aWidth = transA ? m : k;
    int bWidth = transB ? k : n;
    multiplyBlocks(
        transA, transB, m, n, k, a, aWidth, b, bWidth, bfloat16, beta, c, n, bfloatResult);
  }

  /** As {@link #multiply}, for blocks of matrices with the given widths. */
  void multiplyBlocks(
      boolean transA,
      boolean transB,
      int m,
      int n,
      int k,
      long a,
      int aWidth,
      long b,
      int bWidth,
      boolean bfloat16,
      float beta,
      long c,
      int cWidth,
      boolean bfloatResult) {
    CudaBlas blas = runtime.blas();
    long handle = threadStream().blas;
    CudaBlas.Type in = bfloat16 ? CudaBlas.Type.BFLOAT16 : CudaBlas.Type.FLOAT32;
    CudaBlas.Type out = bfloatResult ? CudaBlas.Type.BFLOAT16 : CudaBlas.Type.FLOAT32;
    blas.multiply(handle, transA, transB, m, n, k, a, aWidth, b, bWidth, in, beta, c, cWidth, out);
  }

  /**
   * Closes the GPU as soon as none of its memory is in use any more: a thread may still be in a
   * training step, which nothing interrupts.
   */
  void close() {
    closing = true;
    closeIfUnused();
  }

  private void closeIfUnused() {
    synchronized (threadStreams) {
      if (closed || !closing || arenas.length > 0) {
        return;
      }
      closed = true;
      try {
        makeCurrent();
        runtime.pinned().close(this);
        threadStreams.forEach(ThreadStream::close);
        kernels.close();
      } catch (DeviceLostException e) {
        // The process has to exit anyway, which releases all GPU resources.
        LOG.debug("{} was lost before it was closed", name(), e);
      }
      threadStreams.clear();
      CURRENT.remove();
    }
  }
}
