package org.estafette.actor.run;

import org.estafette.actor.config.RunConfig;
import org.estafette.channel.ChannelConfig;

/** What the memory of a node leaves for the model, once its process is counted. */
record HostRoom(RunConfig config, MemoryPlan.Machine machine) {
  /**
   * The bytes of a stage host's streams, one each way to the coordinator and to each neighbour.
   *
   * @param ownDriver whether they lead to other machines
   */
  static long streams(RunConfig config, boolean ownDriver) {
    int term = config.channel().term();
    long each = ownDriver ? ChannelConfig.streamBytes(term) : ChannelConfig.localStreamBytes(term);
    return 2 * each * (config.stages().count() == 2 ? 2 : 3);
  }

  /** The bytes of a process that holds so much already, without anything of the model. */
  static long process(long held, int threads) {
    return held + MemoryPlan.JVM_LATER + MemoryPlan.LIBRARIES + threads * MemoryPlan.THREAD_SCRATCH;
  }

  private long main(int threads) {
    return machine.room(config).host() - process(machine.held(), threads);
  }

  /** Whether a worker with the whole model may fit. */
  boolean holds(StageFacts.Need worker) {
    long main = main(0) - worker.base() - worker.host();
    return machine.gpus() == 0
        ? worker.device() <= main
        : main >= 0 && worker.base() + worker.device() <= machine.gpuFree();
  }

  /**
   * The bytes for a stage.
   *
   * @param table bytes of a table that a GPU holds, although it only looks rows up
   */
  long forStage(long streams, long table) {
    return machine.gpus() == 0
        ? main(config.device().threadsOfEach(1, machine.cores())) - streams
        : machine.gpuFree() - table;
  }

  /** Such as "the 4.00 GB available". */
  String describe() {
    return machine.gpus() == 0
        ? MemoryEstimate.describe(machine.room(config), config.device().memory() > 0)
        : "the " + MemoryNeed.gigabytes(machine.gpuFree()) + " that are free on the GPU";
  }
}
