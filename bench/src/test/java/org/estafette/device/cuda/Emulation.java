package org.estafette.device.cuda;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;

/** A {@link CudaDevice} on a machine without a GPU: the same kernels, run by the CPU. */
public final class Emulation {
  private final EmulatedDriver driver;
  final CudaRuntime runtime;

  /** False for a compiler that is older than the GPUs. */
  public volatile boolean knowsGpus = true;

  /**
   * @param bytes of each emulated GPU's memory
   * @param order 0 or 1: two orders in which threads and blocks run
   */
  public Emulation(long bytes, int order) {
    driver = new EmulatedDriver(bytes, order);
    KernelCompiler compiler =
        new KernelCompiler() {
          @Override
          public byte[] compile(String file, int architecture) {
            return file.getBytes(StandardCharsets.UTF_8);
          }

          @Override
          public boolean supports(int architecture) {
            return knowsGpus;
          }

          @Override
          public String description() {
            return "g++";
          }
        };
    runtime =
        new CudaRuntime(
            driver, compiler, new EmulatedBlas(driver), this::busy, new PinnedVectors(driver));
  }

  /** The second GPU is a MIG instance, whose load is unknown. */
  private double busy(String uuid) {
    return uuid.equals(driver.uuid(0)) ? 0.75 : Double.NaN;
  }

  /** Whether this machine can emulate. */
  public static boolean possible() {
    return EmulatedKernels.possible();
  }

  /** A device on the first emulated GPU. */
  public Device open(ComputePrecision precision) {
    return open(0, precision);
  }

  /** A device on the first or the second emulated GPU. */
  public Device open(int ordinal, ComputePrecision precision) {
    return new CudaDevice(runtime, ordinal, precision);
  }

  /** Has other programs take all of a GPU's memory but so many bytes, for good. */
  public void leaveFree(int ordinal, long bytes) {
    driver.leaveFree(ordinal, bytes);
  }

  /** From now on, a GPU silently skips every kernel whose name begins so. */
  public void skip(int ordinal, String kernels) {
    driver.skipped.put(ordinal + 1L, kernels);
  }

  /** Names of all kernels, with how often each was run. */
  public Map<String, Integer> ran() {
    Map<String, Integer> all = new TreeMap<>();
    KernelSources.FILES.forEach(f -> KernelSources.kernels(f).forEach(k -> all.put(k, 0)));
    all.putAll(driver.ran);
    return all;
  }

  /** Pieces of memory that were ever allocated. */
  public int allocations() {
    return driver.allocations;
  }

  /** Bytes of one GPU that are still allocated. */
  public long used(int ordinal) {
    return driver.used(ordinal);
  }

  /** Bytes of the GPUs that are still allocated. */
  public long used() {
    return driver.used();
  }
}
