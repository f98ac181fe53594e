package org.estafette.actor.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.actor.discovery.AddressProbe;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.AddressSources;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LookupException;
import org.estafette.actor.discovery.ProbeResult;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.OwnKeys;
import org.estafette.training.security.TlsProbe;

/** Finds the {@link OwnKeys} for a node that was given none. */
final class KeySearch {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final int TIMEOUT_MILLIS = 3000;

  private KeySearch() {}

  /**
   * For a node that joins by address: waits until the cluster answers, and adds its keys.
   *
   * @throws ConfigException if the cluster is open, or this node's user does not have its keys
   * @throws JoinException if it does not answer within {@code cluster.timeout}
   */
  static WorkerRole.Plan complete(WorkerRole.Plan plan) {
    RunConfig own = plan.own();
    if (!own.network().security().automatic()) {
      return plan;
    }

    Duration timeout = own.network().cluster().timeout();
    long began = System.nanoTime();
    String lastReported = "";
    try (AddressSource source = AddressSources.parse(plan.access().join(), own.source())) {
      while (true) {
        List<String> reasons = new ArrayList<>();
        List<HostPort> addresses = new ArrayList<>();
        try {
          addresses.addAll(source.lookUp());
        } catch (LookupException e) {
          reasons.add(String.valueOf(e.getMessage()));
        }
        addresses.addAll(plan.joined().servers());
        for (HostPort at : addresses.stream().distinct().toList()) {
          X509Certificate theirs = certificate(at).orElse(null);
          if (theirs != null) {
            Path keys =
                OwnKeys.matching(theirs, OwnKeys.announced())
                    .orElseThrow(
                        () -> new ConfigException(ProbeResult.closed(at.toString()).sentence()));
            return plan.with(
                plan.overrides()
                    .withDerived("security.keys", keys.toString(), "found on this computer"));
          }
          reasons.add(whyNot(at));
        }
        String why = String.join("\n", reasons);
        if (System.nanoTime() - began > timeout.toNanos()) {
          throw JoinException.temporary(
              "no server found via " + source + " within " + timeout.toSeconds() + " s: " + why);
        }
        if (!why.equals(lastReported)) {
          plan.notices().accept(plan.access().route().waiting(why).aligned());
          lastReported = why;
        }
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw JoinException.temporary("interrupted while looking for " + plan.access().join());
    }
  }

  private static String whyNot(HostPort at) {
    ProbeResult found = new AddressProbe("auto", true, TIMEOUT_MILLIS).probe(at);
    if (found.kind() == ProbeResult.Kind.TLS_HERE) {
      throw new ConfigException(found.sentence());
    }
    return found.isOk() ? at + " listens, but has not answered yet" : found.sentence();
  }

  /**
   * For an invited node: the keys of the cluster, if its user is the run's owner.
   *
   * @throws IOException if that is possible, but the cluster does not answer
   */
  static Optional<Path> ofOwner(HostPort cluster, RouteRequest route) throws IOException {
    List<Path> folders =
        Stream.concat(route.keys().stream(), OwnKeys.announced().stream()).toList();
    X509Certificate theirs =
        folders.isEmpty() ? null : TlsProbe.certificate(address(cluster), TIMEOUT_MILLIS);
    return theirs == null ? Optional.empty() : OwnKeys.matching(theirs, folders);
  }

  private static Optional<X509Certificate> certificate(HostPort at) {
    try {
      return Optional.ofNullable(TlsProbe.certificate(address(at), TIMEOUT_MILLIS));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static InetSocketAddress address(HostPort at) {
    return InetSocketAddress.createUnresolved(at.host(), at.port());
  }
}
