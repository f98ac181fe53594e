package org.estafette.training.machine;

import org.estafette.kernel.ComputeThreads;
import org.estafette.platform.Platform;
import org.estafette.training.config.section.Processors;

/** Divides a machine's cores among its workers. */
public final class ConfiguredThreads {
  private final Processors config;
  private volatile WorkerChoice workers = new WorkerChoice(0, "");
  private volatile int each = 1;
  private volatile int hosts;
  private volatile String noun = "";

  public ConfiguredThreads(Processors config) {
    this.config = config;
  }

  /** The cores of the machine, or those that its container may use. */
  public static int processors() {
    return Platform.current().machine().processors();
  }

  /**
   * Gives each worker its share, and all cores to the rest of this process. Until then, everything
   * computes on one thread.
   *
   * @param workers that train at the same time on this machine, in whichever process
   */
  public void divide(int workers) {
    divide(new WorkerChoice(workers, ""));
  }

  public void divide(WorkerChoice choice) {
    int workers = choice.count();
    this.workers = choice;
    this.each = config.threadsOfEach(workers, processors());
    ComputeThreads.setDefault(config.threadsOfAll(workers, processors()));
  }

  /** The same for hosts that take the place of workers. Users call one of them {@code noun}. */
  public void divideAmong(int hosts, String noun) {
    divide(hosts);
    this.workers = new WorkerChoice(0, "");
    this.noun = noun;
    this.hosts = hosts;
  }

  public static String inWords(int threads) {
    return threads + (threads == 1 ? " thread" : " threads");
  }

  /** The workers on this machine. */
  public int workers() {
    return workers.count();
  }

  /** The threads of each worker. */
  public int each() {
    return each;
  }

  /** The division, for users. */
  public String describe() {
    String threads = inWords(each);
    if (hosts > 0) {
      return hosts + " " + noun + (hosts == 1 ? " with " + threads : "s with " + threads + " each");
    }
    String division =
        switch (workers()) {
          case 0 -> threads;
          case 1 -> "1 worker with " + threads;
          default -> workers() + " workers with " + threads + " each";
        };
    return workers.reason().isEmpty() ? division : division + ": " + workers.reason();
  }
}
