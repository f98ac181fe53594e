package org.estafette.device.cuda;

import java.lang.foreign.MemorySegment;

/**
 * The functions used from the CUDA driver API. Handles and device addresses are longs. All
 * functions except device queries use the calling thread's current context. Failures are thrown as
 * {@link CudaException}, or {@link org.estafette.device.DeviceLostException} if all later calls
 * will fail, too.
 */
interface CudaDriver {
  int MULTIPROCESSORS = 16;
  int MAJOR = 75;
  int MINOR = 76;
  int SHARED_MEMORY_OPTIN = 97;

  /** Version of the driver API: 13010 is 13.1. */
  int version();

  int devices();

  String deviceName(int ordinal);

  /** The UUID of the GPU or MIG instance, in the format of NVIDIA's tools. */
  String uuid(int ordinal);

  int attribute(int attribute, int ordinal);

  /** Size of the GPU's memory in bytes. */
  long totalMemory(int ordinal);

  /**
   * Retains the GPU's primary context, which is shared by all users in the process. It is never
   * released, because cuBLAS uses it too and does not support a second one.
   */
  long retainContext(int ordinal);

  void makeCurrent(long context);

  /**
   * Loads compiled kernels.
   *
   * @param name name of the source, for error messages
   */
  long loadModule(byte[] image, String name);

  void unloadModule(long module);

  /** Returns 0 if the module has no such kernel. */
  long function(long module, String name);

  /** Sets a kernel's maximum dynamic shared memory. */
  void allowShared(long function, int bytes, String name);

  /**
   * Queues a kernel.
   *
   * @param parameters the kernel's parameters, each at its natural alignment
   * @param bytes size of the parameters
   * @param name the kernel's name, for error messages
   */
  void launch(
      long function,
      int gridX,
      int gridY,
      int gridZ,
      int block,
      int shared,
      long stream,
      MemorySegment parameters,
      int bytes,
      String name);

  long allocate(long bytes, String purpose);

  void free(long address);

  /** Free memory of the current context's GPU, in bytes. */
  long freeMemory();

  void fill(long address, int word, long words, long stream);

  void copyToDevice(long to, long from, long bytes, long stream);

  void copyToHost(long to, long from, long bytes, long stream);

  void copyOnDevice(long to, long from, long bytes, long stream);

  /** Allocates pinned host memory. */
  long allocateHost(long bytes);

  void freeHost(long address);

  /** Pins existing host memory. */
  void registerHost(long address, long bytes);

  void unregisterHost(long address);

  long createStream();

  void destroyStream(long stream);

  void synchronize(long stream);

  long createEvent();

  void destroyEvent(long event);

  void record(long event, long stream);

  /** Makes all work queued on the stream from now on wait for the event. */
  void waitFor(long stream, long event);

  void synchronizeEvent(long event);

  /** Whether the event has completed; does not wait. */
  boolean reached(long event);
}
