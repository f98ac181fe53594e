package org.estafette.device.cuda;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.notice.Texts;

/** The compiled kernels of one GPU, loaded into its context. */
final class Kernels {
  /** Dynamic shared memory that needs no opt-in. */
  private static final int DEFAULT_SHARED_LIMIT = 48 << 10;

  private final CudaDriver driver;
  private final int sharedLimit;
  private final Map<String, Long> functions = new HashMap<>();
  private final List<Long> modules = new ArrayList<>();
  private final Map<String, Integer> allowed = new ConcurrentHashMap<>();

  /**
   * Compiles and loads all kernels into the current context.
   *
   * @param sharedLimit maximum shared memory per block
   */
  Kernels(CudaRuntime runtime, int architecture, int sharedLimit) {
    this.driver = runtime.driver();
    this.sharedLimit = sharedLimit;
    for (String file : KernelSources.FILES) {
      long module = driver.loadModule(runtime.compiler().compile(file, architecture), file);
      modules.add(module);
      for (String name : KernelSources.kernels(file)) {
        long function = driver.function(module, name);
        if (function == 0) {
          throw new IllegalStateException(
              file + " was compiled without " + name + ", which is in its source");
        }
        functions.put(name, function);
      }
    }
  }

  /** Returns a kernel that can be launched with {@code shared} bytes of dynamic shared memory. */
  long get(String name, int shared) {
    Long kernel = functions.get(name);
    if (kernel == null) {
      throw new IllegalArgumentException("there is no kernel " + name);
    }
    if (shared > DEFAULT_SHARED_LIMIT && shared > allowed.getOrDefault(name, 0)) {
      allow(name, kernel, shared);
    }
    return kernel;
  }

  /** Synchronised, so that a concurrent call cannot lower the limit again. */
  private synchronized void allow(String name, long kernel, int shared) {
    if (shared > sharedLimit) {
      throw new IllegalArgumentException(
          Texts.format(
              "%s needs %,d bytes of shared memory (expected at most %,d on this GPU)",
              name, shared, sharedLimit));
    }
    if (shared > allowed.getOrDefault(name, 0)) {
      driver.allowShared(kernel, shared, name);
      allowed.put(name, shared);
    }
  }

  /** Unloads the kernels. Their context must be current, and none may be queued or running. */
  void close() {
    modules.forEach(driver::unloadModule);
    modules.clear();
  }
}
