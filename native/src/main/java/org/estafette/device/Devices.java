package org.estafette.device;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.device.DeviceProvider.Card;
import org.estafette.kernel.Gemm;
import org.estafette.kernel.GemmBfloat16;
import org.estafette.kernel.GemmProviders;
import org.estafette.kernel.RowKernels;
import org.estafette.kernel.TileGemm;
import org.slf4j.LoggerFactory;

/** Opens devices by name. */
public final class Devices {
  private static final Pattern NUMBERED = Pattern.compile("([a-z]+)(?::(\\d{1,4}))?");

  private Devices() {}

  public static Device open(String name) {
    return open(name, ComputePrecision.FLOAT32);
  }

  /**
   * Opens a device.
   *
   * @param name {@code auto} (a GPU if there is one, otherwise the CPU), {@code cpu} or {@code
   *     cuda:N}
   * @param precision compute precision. On a CPU without bfloat16 instructions, {@code cpu}
   *     emulates them and {@code auto} falls back to float32. Without oneDNN, both use float32
   * @throws IllegalArgumentException if there is no such device; the message says what to do
   */
  public static Device open(String name, ComputePrecision precision) {
    if (name.equals("auto")) {
      return auto(precision);
    }
    if (name.equals("cpu")) {
      return cpu(precision);
    }
    Numbered gpu = numbered(name);
    return gpu.provider().open(gpu.index(), precision);
  }

  /**
   * The device of a name such as {@code cuda:1}, without opening it.
   *
   * @throws IllegalArgumentException if there is none; the message says what to do
   */
  public static Card gpu(String name) {
    Numbered gpu = numbered(name);
    return gpu.provider().gpus().get(gpu.index());
  }

  private record Numbered(DeviceProvider provider, int index) {}

  private static Numbered numbered(String name) {
    Matcher m = NUMBERED.matcher(name);
    if (m.matches()) {
      for (DeviceProvider provider : providers()) {
        if (provider.kind().equals(m.group(1))) {
          return numbered(provider, name, m.group(2));
        }
      }
    }
    throw new IllegalArgumentException(
        "device="
            + name
            + (providers().isEmpty()
                ? ": this build has no extension for GPUs (expected auto or cpu)"
                : " (expected auto, cpu or cuda:N)"));
  }

  /**
   * Expands a device setting from the configuration: a comma-separated list of names, where {@code
   * cuda:*} stands for all GPUs.
   *
   * @throws IllegalArgumentException if there is no GPU for {@code cuda:*}
   */
  public static List<String> named(String setting) {
    List<String> names = new ArrayList<>();
    for (String entry : setting.split(",", -1)) {
      String name = entry.strip();
      if (!name.endsWith(":*")) {
        names.add(name);
        continue;
      }
      String kind = name.substring(0, name.length() - 2);
      for (DeviceProvider provider : providers()) {
        if (provider.kind().equals(kind)) {
          for (int i = 0; i < provider.count(); i++) {
            names.add(kind + ":" + i);
          }
          if (provider.count() == 0) {
            throw new IllegalArgumentException("device=" + name + ": " + provider.reason());
          }
        }
      }
      if (names.isEmpty()) {
        throw new IllegalArgumentException("device=" + name + " (expected cuda:*)");
      }
    }
    return names;
  }

  /** The first GPU that opens, or the CPU; {@link #autoReason} explains the choice. */
  private static Device auto(ComputePrecision precision) {
    for (Card gpu : gpus()) {
      try {
        return open(gpu.name(), precision);
      } catch (IllegalArgumentException | DeviceMemoryException e) {
        LoggerFactory.getLogger(Devices.class).warn("not used: {}", e.getMessage());
      }
    }
    return open("cpu", onCpuInstead(precision));
  }

  /**
   * The precision of the CPU if {@code auto} selects it. A configuration with bfloat16 may be meant
   * for GPUs, and should not slow down the nodes without one.
   */
  public static ComputePrecision onCpuInstead(ComputePrecision precision) {
    return precision == ComputePrecision.BFLOAT16 ? fastestPrecision("cpu") : precision;
  }

  /** The devices other than the CPU, in the order in which {@code auto} tries them. */
  public static List<Card> gpus() {
    return providers().stream().flatMap(provider -> provider.gpus().stream()).toList();
  }

  /** Which device {@code auto} tries first and why, in one sentence. */
  public static String autoReason() {
    StringBuilder reasons = new StringBuilder();
    for (DeviceProvider provider : providers()) {
      for (Card gpu : provider.gpus()) {
        if (gpu.refusal().isEmpty()) {
          return "auto selects " + gpu.name() + ": " + provider.reason();
        }
      }
      reasons.append(provider.reason().isEmpty() ? "" : " " + provider.reason());
    }
    return "auto selects the CPU:" + reasons;
  }

  private static Device cpu(ComputePrecision precision) {
    Gemm exact = GemmProviders.get();
    Optional<GemmBfloat16> mixed =
        precision == ComputePrecision.BFLOAT16 ? GemmBfloat16.of(exact) : Optional.empty();
    return new CpuDevice(
        exact, mixed.isPresent() ? mixed.get() : TileGemm.of(exact), RowKernels.best());
  }

  /** The precision in which a device is fastest: bfloat16 on GPUs, and on CPUs that support it. */
  public static ComputePrecision fastestPrecision(String name) {
    boolean cpu =
        name.equals("cpu")
            || name.equals("auto") && providers().stream().allMatch(p -> p.count() == 0);
    return cpu && GemmBfloat16.of(GemmProviders.get()).filter(GemmBfloat16::accelerated).isEmpty()
        ? ComputePrecision.FLOAT32
        : ComputePrecision.BFLOAT16;
  }

  private static Numbered numbered(DeviceProvider provider, String name, String index) {
    int which = index == null ? 0 : Integer.parseInt(index);
    if (which >= provider.count()) {
      String kind = provider.kind();
      String expected =
          provider.count() == 0
              ? "auto or cpu, such as --device cpu"
              : kind + ":0 … " + kind + ":" + (provider.count() - 1);
      throw new IllegalArgumentException(
          "device=" + name + ": " + provider.reason() + " (expected " + expected + ")");
    }
    return new Numbered(provider, which);
  }

  /** The kinds of devices other than the CPU. */
  public static List<DeviceProvider> providers() {
    return Providers.ALL;
  }

  private static final class Providers {
    static final List<DeviceProvider> ALL =
        ServiceLoader.load(DeviceProvider.class, Devices.class.getClassLoader()).stream()
            .map(ServiceLoader.Provider::get)
            .toList();
  }
}
