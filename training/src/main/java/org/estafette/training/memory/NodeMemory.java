package org.estafette.training.memory;

import org.estafette.device.ProcessMemory;
import org.estafette.training.config.RunConfig;

/** What the memory of a node leaves for the model, once its process is counted. */
public record NodeMemory(RunConfig config, MemoryPlan.Machine machine) {

  /** The bytes of a process that holds so much already, without anything of the model. */
  public static long process(long held, int threads) {
    return held
        + MemoryPlan.JVM_LATER
        + ProcessMemory.LIBRARIES
        + threads * MemoryPlan.THREAD_SCRATCH;
  }

  /** The bytes of main memory beside a process with so many compute threads. */
  public long main(int threads) {
    return machine.room(config).host() - process(machine.held(), threads);
  }

  /** Whether a worker with the whole model may fit; with {@code auto}, on the CPU if need be. */
  public boolean holds(WorkerNeed worker) {
    long main = main(0) - worker.base() - worker.host();
    boolean onCpu = worker.device() <= main;
    boolean onGpu = main >= 0 && worker.base() + worker.device() <= machine.gpuFree();
    return machine.gpus() == 0 ? onCpu : onGpu || (onCpu && config.device().automatic());
  }

  /** Such as "the 4.00 GB available". */
  public String describe() {
    return machine.gpus() == 0
        ? MemoryEstimate.describe(machine.room(config), config.device().memory() > 0)
        : "the " + MemoryNeed.gigabytes(machine.gpuFree()) + " that are free on the GPU";
  }
}
