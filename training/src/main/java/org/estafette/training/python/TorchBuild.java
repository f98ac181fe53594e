package org.estafette.training.python;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.estafette.platform.Gpu;
import org.estafette.platform.Platform;

/** A build of PyTorch that can be installed. Among equals, the first is taken. */
public enum TorchBuild {
  /** For NVIDIA from Turing on. */
  CU132("2.16.0"),
  /** The last one for older cards and drivers. */
  CU126("2.14.1"),
  /** AMD's own, which unlike PyTorch's exists for Windows too. */
  ROCM("2.15.0"),
  /** For Intel Arc. */
  XPU("2.16.0"),
  /** For Apple silicon. */
  MPS("2.16.0"),
  CPU("2.16.0");

  private static final Set<String> ROCM_TARGETS =
      Set.of(
          "gfx908", "gfx90a", "gfx942", "gfx950", "gfx1030", "gfx1031", "gfx1032", "gfx1100",
          "gfx1101", "gfx1102", "gfx1151", "gfx1200", "gfx1201");

  private final String torch;

  TorchBuild(String torch) {
    this.torch = torch;
  }

  /** The version of PyTorch. */
  String torch() {
    return torch;
  }

  boolean existsFor(Platform platform) {
    return switch (this) {
      case MPS -> platform.equals(Platform.MACOS_ARM64);
      case CU132, CU126, CPU -> Platform.RELEASED.contains(platform) && !MPS.existsFor(platform);
      case ROCM, XPU -> List.of(Platform.LINUX_X86_64, Platform.WINDOWS_X86_64).contains(platform);
    };
  }

  /** Whether it has kernels for the GPU, and runs on its driver. */
  boolean serves(Gpu gpu) {
    String chip = gpu.architecture();
    return gpu.problem().isEmpty()
        && switch (gpu.vendor()) {
          case NVIDIA ->
              (this == CU132
                      && Versions.atLeast(chip, "7.5")
                      && Versions.atLeast(gpu.driver(), "580"))
                  || (this == CU126
                      && Versions.atLeast(chip, "5.0")
                      && !Versions.atLeast(chip, "10.0")
                      && Versions.atLeast(gpu.driver(), "528"));
          case AMD -> this == ROCM && ROCM_TARGETS.contains(chip);
          case INTEL -> this == XPU;
          case APPLE -> this == MPS && Versions.atLeast(gpu.driver(), "14");
        };
  }

  /** Why no build serves a GPU, and what to do. */
  static String obstacle(Gpu gpu) {
    if (!gpu.problem().isEmpty()) {
      return gpu.problem();
    }
    String chip = gpu.architecture();
    return switch (gpu.vendor()) {
      case NVIDIA ->
          !chip.isEmpty() && !Versions.atLeast(chip, "5.0")
              ? "its compute capability is " + chip + " (expected 5.0 or more)"
              : chip.isEmpty() && Versions.atLeast(gpu.driver(), "580")
                  ? "nvidia-smi does not tell its compute capability"
                  : "its driver is " + gpu.driver() + " (expected 580 or later); update it";
      case APPLE -> "macOS is " + gpu.driver() + " (expected 14 or later); update it";
      case AMD, INTEL -> "no build of PyTorch is known for " + (chip.isEmpty() ? "it" : chip);
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
