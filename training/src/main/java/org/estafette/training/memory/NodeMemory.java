package org.estafette.training.memory;

import org.estafette.device.Device;
import org.estafette.device.ProcessMemory;
import org.estafette.training.config.RunConfig;
import org.estafette.training.machine.DeviceCosts;

/** What the memory of a node leaves for the model, once its process is counted. */
public record NodeMemory(RunConfig config, MemoryPlan.Machine machine) {

  /** The bytes of a process that holds so much already, without anything of the model. */
  public static long process(long held, int threads) {
    return held
        + MemoryPlan.JVM_LATER
        + ProcessMemory.LIBRARIES
        + threads * MemoryPlan.THREAD_SCRATCH;
  }

  private long main(int threads) {
    return machine.room(config).host() - process(machine.held(), threads);
  }

  /** Whether a worker with the whole model may fit; with {@code auto}, on the CPU if need be. */
  public boolean holds(WorkerNeed worker) {
    long main = main(0) - worker.base() - worker.host();
    boolean onCpu = worker.device() <= main;
    boolean onGpu = main >= 0 && worker.base() + worker.device() <= machine.gpuFree();
    return machine.gpus() == 0 ? onCpu : onGpu || (onCpu && config.device().automatic());
  }

  /**
   * The bytes for a stage, as the coordinator counts them: four for an element.
   *
   * @param table bytes of a table that a GPU holds, although it only looks rows up
   */
  public long forStage(Device device, long streams, long table) {
    return machine.gpus() == 0
        ? main(config.device().threadsOfEach(1, machine.processors())) - streams
        : new DeviceCosts(device).counted(machine.gpuFree() - table);
  }

  /** Such as "the 4.00 GB available". */
  public String describe() {
    return machine.gpus() == 0
        ? MemoryEstimate.describe(machine.room(config), config.device().memory() > 0)
        : "the " + MemoryNeed.gigabytes(machine.gpuFree()) + " that are free on the GPU";
  }
}
