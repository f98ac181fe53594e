package org.estafette.device.cuda;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binding of NVIDIA's management library, {@code libnvidia-ml}. It comes with the driver, but some
 * containers lack it, and it does not report the load of MIG instances. Training does not depend on
 * it, so on errors the load is reported as unknown.
 */
final class Nvml implements GpuLoad {
  private static final Logger LOG = LoggerFactory.getLogger(Nvml.class);

  /** NVML_SYSTEM_DRIVER_VERSION_BUFFER_SIZE. */
  private static final int VERSION_BYTES = 80;

  private final MethodHandle find;
  private final MethodHandle rates;
  private final MethodHandle version;
  private final Map<String, Long> gpus = new ConcurrentHashMap<>();

  private Nvml(Binding b) throws CudaUnavailableException {
    this.find = b.link("nvmlDeviceGetHandleByUUID", JAVA_LONG, JAVA_LONG);
    this.rates = b.link("nvmlDeviceGetUtilizationRates", JAVA_LONG, JAVA_LONG);
    this.version = b.link("nvmlSystemGetDriverVersion", JAVA_LONG, JAVA_INT);
  }

  static GpuLoad open(CudaLibraries.Found found) {
    try {
      Binding binding = new Binding(found.open(), found.toString());
      Nvml nvml = new Nvml(binding);
      int code = (int) binding.link("nvmlInit_v2").invokeExact();
      if (code == 0) {
        return nvml;
      }
      LOG.debug("{}: nvmlInit: error {}", found, code);
    } catch (Throwable e) {
      LOG.debug("the load of GPUs is unknown", e);
    }
    return UNKNOWN;
  }

  @Override
  public String driverVersion() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocate(VERSION_BYTES);
      return (int) version.invokeExact(text.address(), VERSION_BYTES) == 0 ? text.getString(0) : "";
    } catch (Throwable e) {
      throw Binding.notCalled("nvmlSystemGetDriverVersion", e);
    }
  }

  @Override
  public double busy(String uuid) {
    try (Arena arena = Arena.ofConfined()) {
      Long gpu = gpus.get(uuid);
      if (gpu == null) {
        MemorySegment handle = Binding.slot(arena);
        if ((int) find.invokeExact(arena.allocateFrom(uuid).address(), handle.address()) != 0) {
          return Double.NaN;
        }
        gpu = handle.get(JAVA_LONG, 0);
        gpus.put(uuid, gpu);
      }
      // Percent of the time in which a kernel ran, and in which memory was accessed.
      MemorySegment percent = Binding.slot(arena);
      return (int) rates.invokeExact((long) gpu, percent.address()) == 0
          ? percent.get(JAVA_INT, 0) / 100.0
          : Double.NaN;
    } catch (Throwable e) {
      throw Binding.notCalled("nvmlDeviceGetUtilizationRates", e);
    }
  }
}
