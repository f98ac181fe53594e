package org.estafette.actor.discovery;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the names that a node may use for itself. Artery accepts only messages to the exact address
 * that a node advertises, so a node with an IP address as its own would ignore messages to its host
 * name.
 */
public final class AddressAliases {
  private AddressAliases() {}

  /**
   * The given addresses first, then the other names for their hosts. Blocks.
   *
   * @param reverseLookup whether to look up host names for IP addresses, too, which may take
   *     seconds
   */
  public static List<HostPort> of(List<HostPort> found, boolean reverseLookup) {
    Set<HostPort> all = new LinkedHashSet<>(found);
    for (HostPort one : found) {
      try {
        for (InetAddress address : InetAddress.getAllByName(one.host())) {
          all.add(new HostPort(address.getHostAddress(), one.port()));
          if (reverseLookup && !address.isLoopbackAddress()) {
            all.add(new HostPort(address.getCanonicalHostName(), one.port()));
          }
        }
      } catch (UnknownHostException e) {
        continue; // The probe will report this.
      }
    }
    return List.copyOf(all);
  }

  /** Explains why a node accepts connections at an address but ignores messages sent to it. */
  public static ProbeResult unanswered(HostPort target, String host, int timeout) {
    Optional<String> own = SelfNameQuery.ask(target.host(), SelfNameQuery.PORT, timeout);
    if (own.isPresent() && !own.get().equals(target.toString())) {
      return new ProbeResult(
          ProbeResult.Kind.OTHER_ADDRESS,
          "the node at " + target + " calls itself " + own.get(),
          "one address that both sides use",
          "join at "
              + own.get()
              + "; if that is unreachable from here (NAT, a container's port), start that node with"
              + " --host and --port as seen from here, and cluster.bind-host, bind-port for its"
              + " local address");
    }
    return new ProbeResult(
        ProbeResult.Kind.NO_ANSWER,
        target + " listens, but no answer comes back to " + host,
        "a node that calls itself " + target + " and reaches " + host,
        "compare it with the \"join\" address that `estafette train` printed. Behind NAT or in a"
            + " container, the coordinator needs --host and --port as seen from here (and"
            + " cluster.bind-host, bind-port for its local address). It must also be able to reach"
            + " this node: --host "
            + host
            + " --port N, open for TCP. If it cannot, join with an invitation (`train --invite`)");
  }
}
