package org.estafette.algorithm.server;

import org.estafette.algorithm.scheduler.Scheduler;

/** Lets tests in other packages see what a server's scheduler has measured. */
public final class Schedulers {
  private Schedulers() {}

  public static Scheduler of(Server server) {
    return ((AbstractServer) server).scheduled.scheduler();
  }
}
