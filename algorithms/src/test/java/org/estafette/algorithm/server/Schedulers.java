package org.estafette.algorithm.server;

import org.estafette.algorithm.scheduler.Weighting;

/** Lets tests in other packages see what a server's scheduler has measured. */
public final class Schedulers {
  private Schedulers() {}

  public static Weighting weighting(Server server) {
    return ((ParameterServer) server).scheduled.weighting();
  }
}
