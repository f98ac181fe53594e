package org.estafette.actor.discovery;

import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import com.typesafe.config.Config;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the pods with a label through the API of the Kubernetes cluster in which this node runs. An
 * address consists of a pod's IP address and its port named {@value #PORT}.
 */
final class KubernetesLookup implements AddressSource {
  /** Name of a pod's port for control messages. */
  static final String PORT = "control";

  private static final String TOKEN = "akka.discovery.kubernetes-api.api-token-path";

  private final String selector;
  private final Config node;
  private @Nullable AkkaDiscovery discovery;
  private String token = "";
  private boolean closed;

  KubernetesLookup(String selector, Config node) {
    this.selector = selector;
    this.node = node;
  }

  private AkkaDiscovery begin() {
    return new AkkaDiscovery(
        "kubernetes-api",
        Map.of(
            "akka.discovery.kubernetes-api.pod-label-selector",
            selector.replace("%", "%%"),
            "akka.discovery.kubernetes-api.use-raw-ip",
            true),
        node);
  }

  /**
   * Akka reads the service account's token only once, but Kubernetes replaces it before it expires.
   */
  private synchronized AkkaDiscovery withCurrentToken() throws LookupException {
    if (closed) {
      throw new LookupException("this node is shutting down");
    }
    AkkaDiscovery known = discovery;
    if (known != null && known.textOf(TOKEN).equals(token)) {
      return known;
    }
    if (known != null) {
      known.close();
    }
    AkkaDiscovery fresh = begin();
    discovery = fresh;
    token = fresh.textOf(TOKEN);
    return fresh;
  }

  @Override
  public List<HostPort> lookUp() throws LookupException {
    List<ServiceDiscovery.ResolvedTarget> found;
    try {
      found = withCurrentToken().lookUp(Lookup.create("estafette").withPortName(PORT));
    } catch (LookupException e) {
      throw new LookupException(
          "the Kubernetes API returned no pods for "
              + selector
              + ": "
              + e.getMessage()
              + "; is this pod's service account allowed to list pods (conf/k8s/rbac.yaml), and"
              + " does it run in Kubernetes?");
    }
    TreeSet<HostPort> all = new TreeSet<>();
    for (ServiceDiscovery.ResolvedTarget target : found) {
      all.add(new HostPort(target.host(), (int) target.getPort().orElse(HostPort.DEFAULT_PORT)));
    }
    if (all.isEmpty()) {
      throw new LookupException(
          "the Kubernetes API has no running pod with "
              + selector
              + " and a port named "
              + PORT
              + " (expected the coordinator's, see conf/k8s/)");
    }
    return List.copyOf(all);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (discovery != null) {
      discovery.close();
    }
  }

  @Override
  public String toString() {
    return "kubernetes:" + selector;
  }
}
