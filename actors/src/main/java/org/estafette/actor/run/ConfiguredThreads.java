package org.estafette.actor.run;

import org.estafette.actor.config.Processors;
import org.estafette.kernel.ComputeThreads;

/** Divides a machine's cores among its workers. */
public final class ConfiguredThreads {
  private final Processors config;
  private volatile int workers;
  private volatile int each = 1;

  ConfiguredThreads(Processors config) {
    this.config = config;
  }

  /** The cores of the machine, or those that its container may use. */
  public static int cores() {
    return Runtime.getRuntime().availableProcessors();
  }

  /**
   * Gives each worker its share, and all cores to the rest of this process. Until then, everything
   * computes on one thread.
   *
   * @param workers that train at the same time on this machine, in whichever process
   */
  public void divide(int workers) {
    this.workers = workers;
    this.each = config.threadsOfEach(workers, cores());
    ComputeThreads.setDefault(config.threadsOfAll(workers, cores()));
  }

  /** The threads of each worker. */
  public int each() {
    return each;
  }

  /** The division, for users. */
  public String describe() {
    String threads = each + (each == 1 ? " thread" : " threads");
    return switch (workers) {
      case 0 -> threads;
      case 1 -> "1 worker with " + threads;
      default -> workers + " workers with " + threads + " each";
    };
  }
}
