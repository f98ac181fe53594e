package org.estafette.actor.machine;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.model.BaseSettings;
import org.estafette.actor.python.Gpus;
import org.estafette.platform.Gpu;

/** Tells users whose run stays on the CPU which GPU it leaves idle, and what to do. */
public final class UnusedGpus {
  private UnusedGpus() {}

  /** Lines for users; none unless {@code auto} has ended at the CPU. */
  public static List<String> cautions(WorkerDevices devices, RunConfig config) {
    return devices.foundNoGpu()
        ? cautions(
            Gpus.forTraining(), Gpus.cautions(), !BaseSettings.architecture(config).isEmpty())
        : List.of();
  }

  /**
   * @param usable by PyTorch
   * @param obstacles a sentence for each GPU that PyTorch cannot use either
   */
  static List<String> cautions(List<Gpu> usable, List<String> obstacles, boolean pretrained) {
    String remedy =
        " is not used, because the built-in engine cannot use it here (`estafette doctor` says"
            + " why); PyTorch can: `estafette engine install` gets it"
            + (pretrained ? "" : ", and --engine torch selects it");
    return Stream.concat(
            usable.stream().map(gpu -> "the " + gpu.describe() + remedy), obstacles.stream())
        .distinct()
        .map(line -> "caution   " + line)
        .toList();
  }
}
