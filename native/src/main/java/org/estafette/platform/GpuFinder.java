package org.estafette.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the GPUs of NVIDIA, AMD, Intel and Apple, without opening them. Apart from a Mac, a machine
 * without such a driver starts no program for it.
 */
public record GpuFinder(Platform platform, Tools tools, Path root, Duration timeout) {
  /** A driver that was idle takes some seconds for each card. */
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final String AMD_LIBRARY = "atiadlxx.dll";
  private static final String DISPLAY_ADAPTERS =
      "HKLM\\SYSTEM\\CurrentControlSet\\Control\\Class\\{4d36e968-e325-11ce-bfc1-08002be10318}";

  /** NVIDIA's come first. An empty {@code CUDA_VISIBLE_DEVICES} hides them, and AMD's too. */
  public List<Gpu> all() {
    if (platform.os() == Platform.Os.MACOS) {
      return onMac();
    }
    List<Gpu> onBus = platform.os() == Platform.Os.WINDOWS ? onWindows(system32()) : onLinux();
    List<Gpu> all = new ArrayList<>();
    boolean hidden = hides("CUDA_VISIBLE_DEVICES");
    if (!hidden) {
      all.addAll(nvidia(onBus.stream().filter(gpu -> gpu.vendor() == Gpu.Vendor.NVIDIA).toList()));
    }
    boolean amd = !hidden && !hides("HIP_VISIBLE_DEVICES") && !hides("ROCR_VISIBLE_DEVICES");
    for (Gpu gpu : onBus) {
      if (gpu.vendor() == Gpu.Vendor.INTEL || (gpu.vendor() == Gpu.Vendor.AMD && amd)) {
        all.add(gpu);
      }
    }
    return all.isEmpty() && amd ? radeonsOutsideWsl() : List.copyOf(all);
  }

  /** WSL has no card on its bus, and /dev/dxg for any graphics. Only Windows knows which it is. */
  private List<Gpu> radeonsOutsideWsl() {
    String problem =
        "WSL hides it from the PyTorch that Estafette installs; run Estafette on Windows itself";
    return Wsl.system32(tools, root)
        .filter(system32 -> Files.exists(system32.resolve(AMD_LIBRARY)))
        .stream()
        .flatMap(system32 -> onWindows(system32).stream())
        .filter(gpu -> gpu.vendor() == Gpu.Vendor.AMD)
        .map(gpu -> gpu.withProblem(problem))
        .toList();
  }

  private boolean hides(String variable) {
    return tools.variable(variable).filter(v -> v.isEmpty() || v.startsWith("-1")).isPresent();
  }

  private List<Gpu> nvidia(List<Gpu> onBus) {
    Optional<Path> smi =
        tools.find("nvidia-smi", root.resolve("usr/lib/wsl/lib").toString(), system32().toString());
    return smi.isPresent()
        ? new NvidiaSmi(tools, smi.get(), timeout).gpus(!onBus.isEmpty())
        : onBus.stream().limit(1).toList();
  }

  private List<Gpu> onLinux() {
    List<Gpu> found = new ArrayList<>();
    for (Path device : children(root.resolve("sys/bus/pci/devices"))) {
      long kind = number(read(device.resolve("class"))) >> 16;
      if (kind != 0x03 && kind != 0x12) { // Display controllers, and AMD's accelerators.
        continue;
      }
      int id = (int) number(read(device.resolve("device")));
      switch ((int) number(read(device.resolve("vendor")))) {
        case GpuChips.NVIDIA ->
            found.add(
                NvidiaSmi.unusable(
                    "nvidia-smi is missing; install NVIDIA's driver, or start the container with"
                        + " --gpus all"));
        case GpuChips.AMD -> found.add(amdOnLinux(device, id));
        case GpuChips.INTEL -> {
          if (kind == 0x03) {
            found.add(GpuChips.intel(id, "", 0, ""));
          }
        }
        default -> {}
      }
    }
    return found;
  }

  /** The kernel's driver tells all, so ROCm's tools are not needed. */
  private Gpu amdOnLinux(Path device, int id) {
    String target = "";
    for (Path node : children(root.resolve("sys/class/kfd/kfd/topology/nodes"))) {
      Map<String, String> properties =
          pairs(read(node.resolve("properties")).lines().toList(), " ");
      long version = number(properties.getOrDefault("gfx_target_version", ""));
      if (version > 0 && number(properties.getOrDefault("device_id", "")) == id) {
        target =
            String.format(
                Locale.ROOT, "gfx%d%x%x", version / 10_000, version / 100 % 100, version % 100);
      }
    }
    Path kfd = root.resolve("dev/kfd");
    String problem = "";
    if (!Files.exists(kfd)) {
      problem =
          "/dev/kfd is missing; load the driver amdgpu, or start the container with --device"
              + " /dev/kfd --device /dev/dri";
    } else if (!Files.isWritable(kfd)) {
      problem = "this user may not open /dev/kfd; join the group render, and log in again";
    }
    return GpuChips.amd(
        id,
        read(device.resolve("product_name")),
        number(read(device.resolve("mem_info_vram_total"))),
        read(root.resolve("sys/module/amdgpu/version")),
        target,
        problem);
  }

  private Path system32() {
    return root.resolve(tools.variable("SystemRoot").orElse("Windows")).resolve("System32");
  }

  /** The registry has the adapters. These libraries come with AMD's and Intel's drivers. */
  private List<Gpu> onWindows(Path system32) {
    if (Stream.of(AMD_LIBRARY, "ze_loader.dll").map(system32::resolve).noneMatch(Files::exists)) {
      return List.of();
    }
    String reg = system32.resolve("reg.exe").toString();
    String listing = tools.run(timeout, List.of(reg, "query", DISPLAY_ADAPTERS, "/s")).text();
    Pattern pci = Pattern.compile("(?i)ven_([0-9a-f]{4})&dev_([0-9a-f]{4})");
    List<Gpu> found = new ArrayList<>();
    for (String key : listing.split("(?m)^HKEY_", -1)) {
      Map<String, String> values = pairs(key.lines().toList(), "\\s+REG_\\w+\\s+");
      Matcher ids = pci.matcher(values.getOrDefault("MatchingDeviceId", ""));
      if (ids.find()) {
        int id = Integer.parseInt(ids.group(2), 16);
        String name = values.getOrDefault("DriverDesc", "");
        long memory = number(values.getOrDefault("HardwareInformation.qwMemorySize", ""));
        String driver = values.getOrDefault("DriverVersion", "");
        switch (Integer.parseInt(ids.group(1), 16)) {
          case GpuChips.AMD -> found.add(GpuChips.amd(id, name, memory, driver, "", ""));
          case GpuChips.INTEL -> found.add(GpuChips.intel(id, name, memory, driver));
          default -> {}
        }
      }
    }
    return found;
  }

  /** Under Rosetta, Java takes the processor for Intel's. The kernel knows better. */
  private List<Gpu> onMac() {
    String sysctl = root.resolve("usr/sbin/sysctl").toString();
    List<String> command =
        List.of(
            sysctl,
            "hw.optional.arm64",
            "machdep.cpu.brand_string",
            "hw.memsize",
            "kern.osproductversion");
    Map<String, String> values = pairs(tools.run(timeout, command).lines(), ": ");
    if (!"1".equals(values.get("hw.optional.arm64"))) {
      return List.of();
    }
    String chip = values.getOrDefault("machdep.cpu.brand_string", "");
    return List.of(
        new Gpu(
            Gpu.Vendor.APPLE,
            chip.startsWith("Apple") ? chip : "Apple silicon",
            number(values.getOrDefault("hw.memsize", "")),
            values.getOrDefault("kern.osproductversion", ""),
            "",
            true,
            ""));
  }

  private static Map<String, String> pairs(List<String> lines, String separator) {
    Map<String, String> pairs = new HashMap<>();
    for (String line : lines) {
      String[] parts = line.strip().split(separator, 2);
      if (parts.length == 2) {
        pairs.put(parts[0], parts[1]);
      }
    }
    return pairs;
  }

  /** Decimal, or hexadecimal after 0x; 0 if it is neither. */
  private static long number(String text) {
    try {
      return Long.decode(text);
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  private static List<Path> children(Path folder) {
    try (Stream<Path> all = Files.list(folder)) {
      return all.sorted().toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
