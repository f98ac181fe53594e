package org.estafette.actor.cluster;

/**
 * Chooses how a node reaches its run, and starts it that way. One instance serves all attempts of a
 * node, because each attempt learns from the one before. Not thread-safe.
 */
public final class RouteChoice implements AutoCloseable {
  private final WorkerRole.Plan plan;

  public RouteChoice(WorkerRole.Plan plan) {
    this.plan = plan;
  }

  /**
   * Makes one attempt to join. It may block while it looks for the run, and can be interrupted. If
   * tensors do not arrive, the node that it returns changes its route by itself.
   *
   * @param rejoins whether the caller makes another attempt when this one ends
   * @throws org.estafette.actor.discovery.JoinException if the run cannot be reached
   * @throws org.estafette.actor.config.ConfigException if the address or a setting is invalid
   */
  public JoinedNode start(boolean rejoins) {
    return WorkerRole.start(plan, rejoins);
  }

  /** Call this after the last attempt's node is closed. */
  @Override
  public void close() {}
}
