package org.estafette.training.python;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.platform.Gpu;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/** The GPUs of this machine. They are looked for once, without Python. */
public final class Gpus {
  /** The one integrated GPU of AMD that is as fast as a card: that of the Ryzen AI Max. */
  private static final String STRIX_HALO = "gfx1151";

  private static @Nullable List<Gpu> found;

  private Gpus() {}

  /** Lets tests set this machine's GPUs; after null, they are looked for again. */
  static synchronized void assume(@Nullable List<Gpu> gpus) {
    found = gpus;
  }

  /** All that the environment does not hide, with integrated graphics and broken drivers. */
  public static synchronized List<Gpu> present() {
    if (found == null) {
      found = Platform.current().gpus(System.getenv()).all();
    }
    return found;
  }

  /** Those that are worth training on, and that a build of PyTorch can use with their driver. */
  public static List<Gpu> forTraining() {
    return forTraining(present());
  }

  static List<Gpu> forTraining(List<Gpu> all) {
    return all.stream().filter(gpu -> isFast(gpu) && hasBuild(gpu)).toList();
  }

  /**
   * A sentence with the remedy for each GPU that would be worth it, but that PyTorch cannot use.
   */
  public static List<String> cautions() {
    return cautions(present());
  }

  /**
   * The {@link #cautions()} that hold although GPUs of these makes work, with one entry for each
   * GPU. A user's own PyTorch may work where none of our builds does.
   */
  public static List<String> cautionsExcept(List<Gpu.Vendor> working) {
    // The system and PyTorch have different names for a card, so cards are only counted.
    List<Gpu> fast = present().stream().filter(Gpus::isFast).toList();
    List<Gpu.Vendor> idle = new ArrayList<>(fast.stream().map(Gpu::vendor).toList());
    working.forEach(idle::remove);
    return cautions(fast.stream().filter(gpu -> idle.contains(gpu.vendor())).toList());
  }

  static List<String> cautions(List<Gpu> all) {
    return all.stream()
        .filter(gpu -> isFast(gpu) && !hasBuild(gpu))
        .map(gpu -> "the " + gpu.describe() + " cannot be used: " + TorchBuild.obstacle(gpu))
        .distinct()
        .toList();
  }

  private static boolean isFast(Gpu gpu) {
    return switch (gpu.vendor()) {
      case NVIDIA, APPLE -> true;
      case AMD, INTEL -> !gpu.integrated() || gpu.architecture().equals(STRIX_HALO);
    };
  }

  private static boolean hasBuild(Gpu gpu) {
    return Stream.of(TorchBuild.values()).anyMatch(build -> build.serves(gpu));
  }
}
