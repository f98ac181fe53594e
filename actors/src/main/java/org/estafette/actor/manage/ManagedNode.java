package org.estafette.actor.manage;

import java.net.URI;
import java.util.function.Supplier;
import org.estafette.training.monitor.NodeHealth;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunView;
import org.jspecify.annotations.Nullable;

/**
 * What a node's management gives access to.
 *
 * @param run the run, if its actor is at this node; otherwise null
 * @param elsewhere returns the management of the node with the run's actor, null if unknown; called
 *     only if {@code run} is null
 */
public record ManagedNode(
    NodeHealth health,
    NodeGauges gauges,
    @Nullable Run run,
    Supplier<@Nullable Elsewhere> elsewhere) {

  /**
   * The management of the node with the run's actor.
   *
   * @param url without a trailing slash
   * @param host of that node in the cluster
   * @param reachable whether the URL works from here: a loopback address of another machine does
   *     not
   */
  public record Elsewhere(String url, String host, boolean reachable) {
    public static Elsewhere from(String ownHost, String url, String host) {
      String named = URI.create(url).getHost();
      boolean here =
          host.equals(ownHost)
              || RequestAuthorizer.isLoopback(host) && RequestAuthorizer.isLoopback(ownHost);
      return new Elsewhere(
          url, host, here || named == null || !RequestAuthorizer.isLoopback(named));
    }
  }

  public record Run(RunView view, RunControl control) {}

  public static ManagedNode run(
      NodeHealth health, NodeGauges gauges, RunView view, RunControl control) {
    return new ManagedNode(health, gauges, new Run(view, control), () -> null);
  }

  public static ManagedNode worker(
      NodeHealth health, NodeGauges gauges, Supplier<@Nullable Elsewhere> elsewhere) {
    return new ManagedNode(health, gauges, null, elsewhere);
  }
}
