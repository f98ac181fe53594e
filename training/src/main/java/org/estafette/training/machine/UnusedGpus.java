package org.estafette.training.machine;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.notice.Notice;
import org.estafette.platform.Gpu;
import org.estafette.training.config.RunConfig;
import org.estafette.training.python.Gpus;

/** Tells users whose run stays on the CPU which GPU it leaves idle, and what to do. */
public final class UnusedGpus {
  private UnusedGpus() {}

  /** Lines for users; none unless {@code auto} has ended at the CPU. */
  public static List<Notice> cautions(WorkerDevices devices, RunConfig config) {
    if (!devices.foundNoGpu()) {
      return List.of();
    }
    // The search for PyTorch has said itself what stands in its way.
    boolean searched = EngineChoice.of(config).want() != EngineChoice.Want.NOT;
    List<Gpu> idle = searched ? List.of() : Gpus.forTraining();
    boolean possible = !idle.isEmpty() && EngineChoice.obstacle(config).isEmpty();
    return cautions(
        idle, Gpus.cautions(), possible ? "; --engine torch computes on it with PyTorch" : "");
  }

  /** The same for work that only the built-in engine can do. */
  public static List<Notice> ofBuiltIn(WorkerDevices devices) {
    return devices.foundNoGpu() ? cautions(Gpus.forTraining(), Gpus.cautions(), "") : List.of();
  }

  /**
   * @param usable by PyTorch
   * @param obstacles a sentence for each GPU that PyTorch cannot use either
   */
  static List<Notice> cautions(List<Gpu> usable, List<String> obstacles, String remedy) {
    String why =
        " is not used, because the built-in engine cannot use it here (`estafette doctor` says"
            + " why)";
    return Stream.concat(
            usable.stream().map(gpu -> "the " + gpu.describe() + why + remedy), obstacles.stream())
        .distinct()
        .map(Notice::caution)
        .toList();
  }
}
