package org.estafette.device.cuda;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceProvider;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Provides CUDA GPUs if driver, NVRTC and cuBLAS are found. The search runs once per process. */
public final class CudaProvider implements DeviceProvider {
  /** Oldest compute capability whose tensor cores support bfloat16. */
  private static final int OLDEST = 80;

  @Override
  public String kind() {
    return "cuda";
  }

  @Override
  public int count() {
    return gpus().size();
  }

  @Override
  public List<Card> gpus() {
    return Detected.INSTANCE.gpus;
  }

  @Override
  public String reason() {
    return Detected.INSTANCE.reason;
  }

  @Override
  public List<Finding> findings() {
    return Detected.INSTANCE.findings;
  }

  @Override
  public Device open(int index, ComputePrecision precision) {
    CudaRuntime runtime = Detected.INSTANCE.runtime;
    if (runtime == null) {
      throw new IllegalArgumentException("device=cuda:" + index + ": " + reason());
    }
    return open(runtime, index, precision);
  }

  static Device open(CudaRuntime runtime, int index, ComputePrecision precision) {
    String name = "device=cuda:" + index + ": ";
    try {
      String refusal = refusal(runtime, index);
      if (!refusal.isEmpty()) {
        throw new IllegalArgumentException(name + refusal);
      }
      return new CudaDevice(runtime, index, precision);
    } catch (CudaException e) {
      throw new IllegalArgumentException(name + e.getMessage(), e);
    }
  }

  /** Describes a GPU without creating a context, which would take memory on each GPU. */
  static Card describe(CudaRuntime runtime, int index, String name) {
    CudaDriver driver = runtime.driver();
    List<String> software =
        new ArrayList<>(
            List.of(
                driver.uuid(index),
                runtime.load().driverVersion() + " for CUDA " + driver.version(),
                runtime.compiler().description(),
                runtime.blas().description()));
    KernelSources.FILES.forEach(file -> software.add(KernelSources.hash(file, List.of())));
    return new Card(
        name,
        driver.deviceName(index),
        driver.totalMemory(index),
        List.copyOf(software),
        refusal(runtime, index));
  }

  private static String refusal(CudaRuntime runtime, int index) {
    CudaDriver driver = runtime.driver();
    int architecture = GpuContext.architecture(driver, index);
    String seen = driver.deviceName(index) + " has compute capability " + architecture / 10.0;
    if (architecture < OLDEST) {
      return seen + " (expected >= " + OLDEST / 10.0 + ")";
    }
    return runtime.compiler().supports(architecture)
        ? ""
        : Texts.format(
            "%s, which %s does not know (expected a newer one: %s)",
            seen, runtime.compiler().description(), CudaLibraries.remedy(driver.version() / 1000));
  }

  /** The first NVRTC that knows these architectures, or else the first of all. */
  static CudaLibraries.Found nvrtc(CudaLibraries libraries, int max, List<Integer> architectures)
      throws CudaUnavailableException {
    return libraries.nvrtc(
        max,
        found -> {
          try {
            return architectures.stream().allMatch(Nvrtc.open(found)::supports);
          } catch (CudaUnavailableException | CudaException e) {
            return false;
          }
        });
  }

  private static final class Detected {
    static final Detected INSTANCE = new Detected();

    final List<Finding> findings = new ArrayList<>();
    final @Nullable CudaRuntime runtime;
    final List<Card> gpus;
    final String reason;

    private Detected() {
      CudaLibraries libraries = CudaLibraries.ofProcess();
      String missing = null;
      CudaDriver driver = null;
      int count = 0;
      int supported = Integer.MAX_VALUE;
      GpuLoad load = GpuLoad.UNKNOWN;
      List<Integer> architectures = new ArrayList<>();
      try {
        CudaLibraries.Found found = libraries.driver();
        driver = CudaDriverLibrary.open(found);
        count = driver.devices();
        int version = driver.version();
        supported = version / 1000;
        load = Nvml.open(libraries.management());
        addFinding(
            "NVIDIA driver",
            true,
            "%sCUDA %d.%d at %s",
            load.driverVersion().isEmpty() ? "" : load.driverVersion() + " for ",
            version / 1000,
            version % 1000 / 10,
            found);
        int best = 0;
        for (int i = 0; i < count; i++) {
          int architecture = GpuContext.architecture(driver, i);
          best = Math.max(best, architecture);
          if (architecture >= OLDEST) {
            architectures.add(architecture);
          }
          addFinding(
              "cuda:" + i,
              architecture >= OLDEST,
              "%s, compute capability %.1f%s, %,d MiB",
              driver.deviceName(i),
              architecture / 10.0,
              architecture >= OLDEST ? "" : " (expected >= " + OLDEST / 10.0 + ")",
              driver.totalMemory(i) >> 20);
        }
        if (count > 0 && best < OLDEST) {
          missing =
              Texts.format(
                  "No GPU here has compute capability %.1f or newer (seen: %.1f).",
                  OLDEST / 10.0, best / 10.0);
        }
        if (count == 0) {
          missing = "The NVIDIA driver reports no GPU to this process.";
        }
      } catch (CudaUnavailableException | CudaException e) {
        missing = String.valueOf(e.getMessage());
        addFinding("NVIDIA driver", false, "%s", missing);
      }
      Nvrtc nvrtc = null;
      CudaLibraries.Found compiler = null;
      try {
        compiler = nvrtc(libraries, supported, architectures);
        nvrtc = Nvrtc.open(compiler);
        checkVersion(nvrtc.version() / 1000, supported, nvrtc.description());
        checkArchitectures(nvrtc, architectures, supported);
        addFinding("NVRTC", true, "%s", nvrtc.description());
      } catch (CudaUnavailableException | CudaException e) {
        missing = missing == null ? String.valueOf(e.getMessage()) : missing;
        addFinding("NVRTC", false, "%s", String.valueOf(e.getMessage()));
      }
      CudaBlas blas = null;
      try {
        CudaBlasLibrary found =
            CudaBlasLibrary.open(
                compiler == null
                    ? libraries.cublas(supported)
                    : libraries.cublas(supported, compiler));
        checkVersion(found.version(), supported, found.description());
        blas = found;
        addFinding("cuBLAS", true, "%s", blas.description());
      } catch (CudaUnavailableException | CudaException e) {
        missing = missing == null ? String.valueOf(e.getMessage()) : missing;
        addFinding("cuBLAS", false, "%s", String.valueOf(e.getMessage()));
      }
      if (missing != null || driver == null || nvrtc == null || blas == null) {
        runtime = null;
        gpus = List.of();
        reason = String.valueOf(missing);
        return;
      }
      CudaCache cache = new CudaCache(CudaCache.folder());
      CudaRuntime all =
          new CudaRuntime(
              driver,
              new CachedCompiler(nvrtc, cache, driver.version()),
              blas,
              load,
              new PinnedVectors(driver));
      List<Card> described = List.of();
      try {
        described = IntStream.range(0, count).mapToObj(i -> describe(all, i, "cuda:" + i)).toList();
      } catch (CudaException e) {
        missing = e.getMessage() + ".";
      }
      gpus = described;
      runtime = missing == null ? all : null;
      reason =
          missing == null
              ? count
                  + (count == 1 ? " GPU" : " GPUs")
                  + ", starting with "
                  + gpus.getFirst().model()
                  + "."
              : missing;
    }

    /** A driver supports libraries of its own or an older major version of CUDA. */
    private static void checkVersion(int version, int supported, String what)
        throws CudaUnavailableException {
      if (version > supported || version < CudaLibraries.OLDEST) {
        throw new CudaUnavailableException(
            Texts.format(
                "%s is %s; %s, or set its folder with -D%s=DIR.",
                what,
                version > supported
                    ? "newer than the driver, which supports CUDA " + supported
                    : "older than CUDA " + CudaLibraries.OLDEST,
                CudaLibraries.remedy(supported),
                CudaLibraries.PROPERTY));
      }
    }

    /** Passes if NVRTC knows at least one of the GPUs. */
    private static void checkArchitectures(Nvrtc nvrtc, List<Integer> architectures, int supported)
        throws CudaUnavailableException {
      if (!architectures.isEmpty() && architectures.stream().noneMatch(nvrtc::supports)) {
        throw new CudaUnavailableException(
            Texts.format(
                "%s does not know GPUs of compute capability %.1f; for a newer one, %s.",
                nvrtc.description(),
                architectures.getFirst() / 10.0,
                CudaLibraries.remedy(supported)));
      }
    }

    private void addFinding(String what, boolean there, String format, Object... arguments) {
      findings.add(new Finding(what, there, String.format(Locale.ROOT, format, arguments)));
    }
  }
}
