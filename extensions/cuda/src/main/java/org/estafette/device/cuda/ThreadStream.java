package org.estafette.device.cuda;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * The resources of one thread on a GPU: a CUDA stream, a cuBLAS handle, staging buffers, and
 * working space, which is allocated before the first operation. Used only by that thread.
 */
final class ThreadStream {
  private static final int PARAMETERS = 256;

  /**
   * Working space for kernels. The backward pass of layer norm uses the most, and no more than
   * this. An operation that needs more allocates it on its first call.
   */
  static final long SCRATCH = 32L << 20;

  final GpuContext gpu;
  private final CudaDriver driver;
  private final Arena arena = Arena.ofShared();
  private final MemorySegment parameters = arena.allocate(PARAMETERS, 16);
  private final long memory;
  private long scratch;
  private long scratchBytes = SCRATCH;
  private int end;

  final Thread owner = Thread.currentThread();
  final long stream;
  final long blas;
  final StagingBuffers staging;

  ThreadStream(GpuContext gpu) {
    this.gpu = gpu;
    this.driver = gpu.runtime.driver();
    long blasWorkspace = blasWorkspace(gpu.architecture);
    this.memory = gpu.allocateBytes("working space of a thread", bytes(gpu.architecture));
    this.scratch = memory + blasWorkspace;
    long newStream = 0;
    long newBlas = 0;
    try {
      newStream = driver.createStream();
      newBlas = gpu.runtime.blas().create(newStream, memory, blasWorkspace);
      this.staging = new StagingBuffers(driver, newStream);
    } catch (RuntimeException e) {
      if (newBlas != 0) {
        gpu.runtime.blas().destroy(newBlas);
      }
      if (newStream != 0) {
        driver.destroyStream(newStream);
      }
      driver.free(memory);
      arena.close();
      throw e;
    }
    this.stream = newStream;
    this.blas = newBlas;
  }

  /** GPU memory that a stream needs, in bytes. */
  static long bytes(int architecture) {
    return blasWorkspace(architecture) + SCRATCH;
  }

  /** Workspace size recommended by NVIDIA for cuBLAS: 32 MiB since Hopper, 4 MiB before. */
  private static long blasWorkspace(int architecture) {
    return architecture >= 90 ? 32L << 20 : 4L << 20;
  }

  /**
   * Begins the parameters of a launch with some of 64 bits. The overloads stand in for variable
   * arguments, which would allocate an array for each launch.
   */
  ThreadStream with(long address) {
    end = 0;
    return and(address);
  }

  ThreadStream with(long a, long b) {
    return with(a).and(b);
  }

  ThreadStream with(long a, long b, long c) {
    return with(a, b).and(c);
  }

  ThreadStream with(long a, long b, long c, long d) {
    return with(a, b, c).and(d);
  }

  ThreadStream and(long value) {
    end = (end + 7) & ~7;
    parameters.set(JAVA_LONG, end, value);
    end += Long.BYTES;
    return this;
  }

  ThreadStream and(int value) {
    parameters.set(JAVA_INT, end, value);
    end += Integer.BYTES;
    return this;
  }

  ThreadStream and(int a, int b) {
    return and(a).and(b);
  }

  ThreadStream and(int a, int b, int c) {
    return and(a, b).and(c);
  }

  ThreadStream and(float value) {
    parameters.set(JAVA_FLOAT, end, value);
    end += Float.BYTES;
    return this;
  }

  /** Appends 1 or 0. */
  ThreadStream and(boolean value) {
    return and(value ? 1 : 0);
  }

  void run(String kernel, int gridX, int gridY, int gridZ, int block, int shared) {
    long function = gpu.kernels.get(kernel, shared);
    driver.launch(function, gridX, gridY, gridZ, block, shared, stream, parameters, end, kernel);
  }

  /** Launches an elementwise kernel over {@code n} elements. */
  void runOver(String kernel, long n, boolean wide) {
    if (n > 0) {
      run(kernel, gpu.blocksFor(n, wide), 1, 1, GpuContext.BLOCK, 0);
    }
  }

  /** Working space of at least {@code bytes} bytes, valid until the next call. */
  long scratch(long bytes) {
    if (bytes > scratchBytes) {
      driver.synchronize(stream);
      freeGrown();
      scratch = memory + bytes(gpu.architecture) - SCRATCH;
      scratchBytes = SCRATCH;
      long size = Long.highestOneBit(bytes - 1) << 1;
      scratch = gpu.allocateBytes("working space of a large operation", size);
      scratchBytes = size;
    }
    return scratch;
  }

  private void freeGrown() {
    if (scratchBytes > SCRATCH) {
      driver.free(scratch);
    }
  }

  void synchronize() {
    driver.synchronize(stream);
  }

  /** Releases all resources; the owner must no longer use them. */
  void close() {
    driver.synchronize(stream);
    staging.close();
    freeGrown();
    gpu.runtime.blas().destroy(blas);
    driver.free(memory);
    driver.destroyStream(stream);
    arena.close();
  }
}
