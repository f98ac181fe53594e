package org.estafette.training.python;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.platform.Gpu;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The build for a machine, and what installing it takes. uv's own guess is not used: it ignores the
 * compute capability, misses AMD without ROCm's tools, and takes any graphics of Intel for a GPU.
 *
 * @param platform the machine's, which under Rosetta is not Java's
 * @param served the GPUs that it can use
 */
record BuildChoice(Platform platform, TorchBuild build, List<Gpu> served) {
  private static final String ROCM = "10.2.0";

  /** In bytes. Only those of {@code cu132} on Linux were measured. */
  record Size(long download, long disk) {
    static Size gigabytes(double download, double disk) {
      return new Size((long) (download * 1e9), (long) (disk * 1e9));
    }
  }

  /**
   * The build that serves the most memory of GPUs.
   *
   * @param named by the user; null to choose
   * @throws ConfigException if the platform lacks it, or has none at all
   */
  static BuildChoice of(Platform ofJava, List<Gpu> present, @Nullable TorchBuild named) {
    boolean apple = present.stream().anyMatch(gpu -> gpu.vendor() == Gpu.Vendor.APPLE);
    Platform platform = apple ? Platform.MACOS_ARM64 : ofJava;
    List<TorchBuild> builds =
        Stream.of(TorchBuild.values()).filter(build -> build.existsFor(platform)).toList();
    if (builds.isEmpty()) {
      throw new ConfigException(
          platform.unsupported("the PyTorch engine", "PyTorch has no current build for it"));
    }
    if (named != null && !builds.contains(named)) {
      String all = builds.stream().map(TorchBuild::toString).collect(Collectors.joining(", "));
      throw new ConfigException(
          "--build " + named + " does not exist for " + platform.id() + " (expected " + all + ")");
    }
    List<Gpu> fast = Gpus.forTraining(present);
    if (apple && fast.isEmpty()) {
      throw new ConfigException(
          "the PyTorch engine cannot be installed: " + TorchBuild.obstacle(present.getFirst()));
    }
    BuildChoice best = new BuildChoice(platform, named == null ? TorchBuild.CPU : named, List.of());
    for (TorchBuild build : named == null ? builds : List.of(named)) {
      BuildChoice next =
          new BuildChoice(platform, build, fast.stream().filter(build::serves).toList());
      best = next.memory() > best.memory() ? next : best;
    }
    return best;
  }

  /** A GPU of unknown size counts, but less than any other. */
  private long memory() {
    return served.stream().mapToLong(gpu -> gpu.memory() + 1).sum();
  }

  /** The index that has this build; empty if the package index has it. */
  String index() {
    if (build == TorchBuild.MPS || (build == TorchBuild.CU132 && !onWindows())) {
      return "";
    }
    return build == TorchBuild.ROCM
        ? "https://stable.repo.amd.com/rocm/whl-next/"
        : "https://download.pytorch.org/whl/" + build;
  }

  /** The version has the build's suffix, so that no other build can take its place. */
  List<String> requirements() {
    String torch = "torch==" + build.torch() + (index().isEmpty() ? "" : "+" + build);
    if (build == TorchBuild.ROCM) {
      String kernels =
          served.stream()
              .map(gpu -> "device-" + gpu.architecture())
              .distinct()
              .sorted()
              .collect(Collectors.joining(","));
      torch =
          torch.replace("==", "[" + (kernels.isEmpty() ? "device-all" : kernels) + "]==") + ROCM;
    }
    return List.of(torch, "transformers", "peft");
  }

  List<String> constraints() {
    List<String> all = new ArrayList<>(Pins.common());
    if (build == TorchBuild.CU132 && index().isEmpty()) {
      all.addAll(Pins.cuda());
    }
    return all;
  }

  Size size() {
    return switch (build) {
      case CU132 -> onWindows() ? Size.gigabytes(2.2, 4) : Size.gigabytes(3.2, 6);
      case CU126 -> onWindows() ? Size.gigabytes(2.8, 5) : Size.gigabytes(4, 7);
      case ROCM -> Size.gigabytes(2, 6);
      case XPU -> onWindows() ? Size.gigabytes(1.5, 5) : Size.gigabytes(2.5, 8);
      case MPS, CPU -> Size.gigabytes(0.3, 1.2);
    };
  }

  private boolean onWindows() {
    return platform.os() == Platform.Os.WINDOWS;
  }
}
