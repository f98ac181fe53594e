package org.estafette.device.cuda;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.UUID;
import org.estafette.device.DeviceLostException;
import org.estafette.notice.Texts;

/** Binding of {@code libcuda}, which is installed with the GPU's driver. */
final class CudaDriverLibrary implements CudaDriver {
  private static final int SHARED_BYTES = 8;
  private static final int NON_BLOCKING = 1;
  private static final int FOR_ALL_CONTEXTS = 1;
  private static final int DISABLE_TIMING = 2;
  private static final int NOT_READY = 600;

  /**
   * Errors after which every call fails, according to the driver API's manual: uncorrectable ECC
   * and NVLink errors, contained exceptions, and kernel faults.
   */
  private static final Set<Integer> STICKY_ERRORS =
      Set.of(214, 220, 226, 700, 702, 709, 710, 714, 715, 716, 717, 718, 719, 721);

  private final Binding binding;
  private final MethodHandle queryEvent;
  private final MethodHandle launch;
  private final MethodHandle toDevice;
  private final MethodHandle toHost;
  private final MethodHandle onDevice;
  private final MethodHandle fill;
  private final MethodHandle errorName;
  private final MethodHandle errorText;

  private CudaDriverLibrary(Binding b) throws CudaUnavailableException {
    this.errorName = b.link("cuGetErrorName", JAVA_INT, JAVA_LONG);
    this.errorText = b.link("cuGetErrorString", JAVA_INT, JAVA_LONG);
    this.binding = b;
    b.declare("cuInit", JAVA_INT);
    b.declare("cuDriverGetVersion", JAVA_LONG);
    b.declare("cuDeviceGetCount", JAVA_LONG);
    b.declare("cuDeviceGet", JAVA_LONG, JAVA_INT);
    b.declare("cuDeviceGetName", JAVA_LONG, JAVA_INT, JAVA_INT);
    b.declare("cuDeviceGetUuid_v2", JAVA_LONG, JAVA_INT);
    b.declare("cuDeviceGetAttribute", JAVA_LONG, JAVA_INT, JAVA_INT);
    b.declare("cuDeviceTotalMem_v2", JAVA_LONG, JAVA_INT);
    b.declare("cuDevicePrimaryCtxRetain", JAVA_LONG, JAVA_INT);
    b.declare("cuCtxSetCurrent", JAVA_LONG);
    b.declare("cuModuleLoadData", JAVA_LONG, JAVA_LONG);
    b.declare("cuModuleUnload", JAVA_LONG);
    b.declare("cuModuleGetFunction", JAVA_LONG, JAVA_LONG, JAVA_LONG);
    b.declare("cuFuncSetAttribute", JAVA_LONG, JAVA_INT, JAVA_INT);
    b.declare("cuMemAlloc_v2", JAVA_LONG, JAVA_LONG);
    b.declare("cuMemFree_v2", JAVA_LONG);
    b.declare("cuMemGetInfo_v2", JAVA_LONG, JAVA_LONG);
    b.declare("cuMemHostAlloc", JAVA_LONG, JAVA_LONG, JAVA_INT);
    b.declare("cuMemFreeHost", JAVA_LONG);
    b.declare("cuMemHostRegister_v2", JAVA_LONG, JAVA_LONG, JAVA_INT);
    b.declare("cuMemHostUnregister", JAVA_LONG);
    b.declare("cuStreamCreate", JAVA_LONG, JAVA_INT);
    b.declare("cuStreamDestroy_v2", JAVA_LONG);
    b.declare("cuStreamSynchronize", JAVA_LONG);
    b.declare("cuEventCreate", JAVA_LONG, JAVA_INT);
    b.declare("cuEventDestroy_v2", JAVA_LONG);
    b.declare("cuEventRecord", JAVA_LONG, JAVA_LONG);
    b.declare("cuStreamWaitEvent", JAVA_LONG, JAVA_LONG, JAVA_INT);
    b.declare("cuEventSynchronize", JAVA_LONG);
    this.queryEvent = b.link("cuEventQuery", JAVA_LONG);
    this.launch =
        b.link(
            "cuLaunchKernel",
            JAVA_LONG,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT,
            JAVA_INT,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_LONG);
    this.toDevice = b.link("cuMemcpyHtoDAsync_v2", JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
    this.toHost = b.link("cuMemcpyDtoHAsync_v2", JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
    this.onDevice = b.link("cuMemcpyDtoDAsync_v2", JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
    this.fill = b.link("cuMemsetD32Async", JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG);
  }

  static CudaDriverLibrary open(CudaLibraries.Found found) throws CudaUnavailableException {
    SymbolLookup symbols = found.open();
    CudaDriverLibrary driver = new CudaDriverLibrary(new Binding(symbols, found.toString()));
    try {
      driver.call("cuInit", "initialising the driver", 0);
    } catch (CudaException e) {
      throw new CudaUnavailableException(
          "The driver in " + found + " finds no usable GPU (" + e.getMessage() + ").", e);
    }
    return driver;
  }

  private String meaning(int code) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment slot = Binding.slot(arena);
      int _ = (int) errorName.invokeExact(code, slot.address());
      String name = Binding.text(slot.get(JAVA_LONG, 0));
      slot.set(JAVA_LONG, 0, 0);
      int _ = (int) errorText.invokeExact(code, slot.address());
      return name + " (" + Binding.text(slot.get(JAVA_LONG, 0)) + ")";
    } catch (Throwable e) {
      return "unknown";
    }
  }

  private void check(int code, String function, String doing) {
    if (code != 0) {
      CudaException e = new CudaException(function, code, meaning(code), doing);
      throw STICKY_ERRORS.contains(code) ? new DeviceLostException(e) : e;
    }
  }

  private void call(String function, String doing, Object... arguments) {
    check(binding.invoke(function, arguments), function, doing);
  }

  /** As {@link #call}, with an output parameter before the other arguments; returns its value. */
  private long query(String function, String doing, Object... arguments) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment slot = Binding.slot(arena);
      Object[] all = new Object[arguments.length + 1];
      all[0] = slot.address();
      System.arraycopy(arguments, 0, all, 1, arguments.length);
      call(function, doing, all);
      return slot.get(JAVA_LONG, 0);
    }
  }

  @Override
  public int version() {
    return (int) query("cuDriverGetVersion", "querying the driver version");
  }

  @Override
  public int devices() {
    return (int) query("cuDeviceGetCount", "counting GPUs");
  }

  private int device(int ordinal) {
    return (int) query("cuDeviceGet", "opening GPU " + ordinal, ordinal);
  }

  @Override
  public String deviceName(int ordinal) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocate(256);
      String doing = "querying the name of GPU " + ordinal;
      call("cuDeviceGetName", doing, text.address(), 255, device(ordinal));
      return text.getString(0, StandardCharsets.UTF_8);
    }
  }

  @Override
  public String uuid(int ordinal) {
    String doing = "querying the UUID of GPU " + ordinal;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment id = arena.allocate(2 * Long.BYTES, Long.BYTES);
      call("cuDeviceGetUuid", doing, id.address(), device(ordinal));
      ValueLayout.OfLong part = JAVA_LONG.withOrder(ByteOrder.BIG_ENDIAN);
      return "GPU-" + new UUID(id.get(part, 0), id.get(part, Long.BYTES));
    }
  }

  @Override
  public int attribute(int attribute, int ordinal) {
    String doing = "querying attribute " + attribute + " of GPU " + ordinal;
    return (int) query("cuDeviceGetAttribute", doing, attribute, device(ordinal));
  }

  @Override
  public long totalMemory(int ordinal) {
    return query("cuDeviceTotalMem", "querying the memory of GPU " + ordinal, device(ordinal));
  }

  @Override
  public long retainContext(int ordinal) {
    return query(
        "cuDevicePrimaryCtxRetain", "retaining the context of GPU " + ordinal, device(ordinal));
  }

  @Override
  public void makeCurrent(long context) {
    call("cuCtxSetCurrent", "setting the context", context);
  }

  @Override
  public long loadModule(byte[] image, String name) {
    try (Arena arena = Arena.ofConfined()) {
      // Allocated memory is zero, so the image ends with a NUL.
      MemorySegment copy =
          arena.allocate(image.length + 1L, 8).copyFrom(MemorySegment.ofArray(image));
      return query("cuModuleLoadData", "loading " + name, copy.address());
    }
  }

  @Override
  public void unloadModule(long module) {
    call("cuModuleUnload", "unloading kernels", module);
  }

  @Override
  public long function(long module, String name) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocateFrom(name);
      try {
        return query("cuModuleGetFunction", "looking for " + name, module, text.address());
      } catch (CudaException e) {
        if (e.code() == 500) {
          return 0;
        }
        throw e;
      }
    }
  }

  @Override
  public void allowShared(long function, int bytes, String name) {
    String doing = "setting the shared memory of " + name + " to " + bytes + " bytes";
    call("cuFuncSetAttribute", doing, function, SHARED_BYTES, bytes);
  }

  /**
   * Per-thread buffer for the {@code extra} argument of cuLaunchKernel, which points to the
   * parameters.
   */
  private static final ThreadLocal<MemorySegment> EXTRA =
      ThreadLocal.withInitial(
          () -> Arena.ofAuto().allocate(MemoryLayout.sequenceLayout(6, JAVA_LONG)));

  @Override
  public void launch(
      long function,
      int gridX,
      int gridY,
      int gridZ,
      int block,
      int shared,
      long stream,
      MemorySegment parameters,
      int bytes,
      String name) {
    MemorySegment extra = EXTRA.get();
    extra.setAtIndex(JAVA_LONG, 0, 1); // CU_LAUNCH_PARAM_BUFFER_POINTER
    extra.setAtIndex(JAVA_LONG, 1, parameters.address());
    extra.setAtIndex(JAVA_LONG, 2, 2); // CU_LAUNCH_PARAM_BUFFER_SIZE
    extra.setAtIndex(JAVA_LONG, 3, extra.address() + 40);
    extra.setAtIndex(JAVA_LONG, 4, 0); // CU_LAUNCH_PARAM_END
    extra.setAtIndex(JAVA_LONG, 5, bytes);
    int code;
    try {
      code =
          (int)
              launch.invokeExact(
                  function, gridX, gridY, gridZ, block, 1, 1, shared, stream, 0L, extra.address());
    } catch (Throwable e) {
      throw Binding.notCalled("cuLaunchKernel", e);
    }
    if (code != 0) {
      check(
          code,
          "cuLaunchKernel",
          Texts.format(
              "launching %s with %d×%d×%d blocks of %d threads and %d bytes of shared memory",
              name, gridX, gridY, gridZ, block, shared));
    }
  }

  @Override
  public long allocate(long bytes, String purpose) {
    return query("cuMemAlloc", "allocating " + bytes + " bytes for " + purpose, bytes);
  }

  @Override
  public void free(long address) {
    call("cuMemFree", "freeing memory", address);
  }

  @Override
  public long freeMemory() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment total = Binding.slot(arena);
      return query("cuMemGetInfo", "querying free memory", total.address());
    }
  }

  @Override
  public void fill(long address, int word, long words, long stream) {
    int code;
    try {
      code = (int) fill.invokeExact(address, word, words, stream);
    } catch (Throwable e) {
      throw Binding.notCalled("cuMemsetD32Async", e);
    }
    check(code, "cuMemsetD32Async", "filling memory");
  }

  @Override
  public void copyToDevice(long to, long from, long bytes, long stream) {
    copy(toDevice, "cuMemcpyHtoDAsync", to, from, bytes, stream);
  }

  @Override
  public void copyToHost(long to, long from, long bytes, long stream) {
    copy(toHost, "cuMemcpyDtoHAsync", to, from, bytes, stream);
  }

  @Override
  public void copyOnDevice(long to, long from, long bytes, long stream) {
    copy(onDevice, "cuMemcpyDtoDAsync", to, from, bytes, stream);
  }

  private void copy(
      MethodHandle handle, String function, long to, long from, long bytes, long stream) {
    int code;
    try {
      code = (int) handle.invokeExact(to, from, bytes, stream);
    } catch (Throwable e) {
      throw Binding.notCalled(function, e);
    }
    check(code, function, "copying memory");
  }

  @Override
  public long allocateHost(long bytes) {
    return query("cuMemHostAlloc", "pinning " + bytes + " bytes", bytes, 0);
  }

  @Override
  public void freeHost(long address) {
    call("cuMemFreeHost", "freeing pinned memory", address);
  }

  @Override
  public void registerHost(long address, long bytes) {
    String doing = "pinning " + bytes + " bytes";
    call("cuMemHostRegister", doing, address, bytes, FOR_ALL_CONTEXTS);
  }

  @Override
  public void unregisterHost(long address) {
    call("cuMemHostUnregister", "unpinning memory", address);
  }

  @Override
  public long createStream() {
    return query("cuStreamCreate", "creating a stream", NON_BLOCKING);
  }

  @Override
  public void destroyStream(long stream) {
    call("cuStreamDestroy", "destroying a stream", stream);
  }

  @Override
  public void synchronize(long stream) {
    call("cuStreamSynchronize", "waiting for a stream", stream);
  }

  @Override
  public long createEvent() {
    return query("cuEventCreate", "creating an event", DISABLE_TIMING);
  }

  @Override
  public void destroyEvent(long event) {
    call("cuEventDestroy", "destroying an event", event);
  }

  @Override
  public void record(long event, long stream) {
    call("cuEventRecord", "recording an event", event, stream);
  }

  @Override
  public void waitFor(long stream, long event) {
    call("cuStreamWaitEvent", "waiting for an event in a stream", stream, event, 0);
  }

  @Override
  public void synchronizeEvent(long event) {
    call("cuEventSynchronize", "waiting for an event", event);
  }

  @Override
  public boolean reached(long event) {
    int code;
    try {
      code = (int) queryEvent.invokeExact(event);
    } catch (Throwable e) {
      throw Binding.notCalled("cuEventQuery", e);
    }
    if (code != NOT_READY) {
      check(code, "cuEventQuery", "querying an event");
    }
    return code != NOT_READY;
  }
}
