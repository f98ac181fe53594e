package org.estafette.algorithm.server;

/**
 * Steers a server whose work and parameters come from another server, as those of a region do. As
 * methods of {@link ParameterServer}, these would become API.
 */
public final class InnerServer {
  private final ParameterServer server;

  public InnerServer(ParameterServer server) {
    this.server = server;
  }

  public ServerPlan plan() {
    return server.plan;
  }

  /** The local steps that are in the server's model. */
  public long stepsDone() {
    return server.budget.done();
  }

  /** Hands out no further steps. */
  public void endWork() {
    server.budget.end();
  }

  /** Hands out steps without a limit, also after {@link #endWork}. */
  public void resumeWork() {
    if (!server.budget.available()) {
      server.budget(Long.MAX_VALUE);
      server.finished = false;
    }
  }

  /** Call this after overwriting the server's parameters, so that workers get the new ones. */
  public void parametersChanged() {
    server.model.dropCopies();
  }
}
