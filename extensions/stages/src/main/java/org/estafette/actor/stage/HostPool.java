package org.estafette.actor.stage;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.host.Hosts;
import org.estafette.training.transport.LinkSpeed;
import org.jspecify.annotations.Nullable;

/** The stage hosts of a run, and the links between them. Used by the coordinator's actor. */
final class HostPool {
  /** A newcomer's links are measured to this many others, as each probe may take seconds. */
  private static final int PARTNERS = 4;

  /** A host that hangs must not keep the others from being measured. */
  private static final long PROBE_SECONDS = 15;

  private static final Set<String> NO_NETWORK = Set.of("same process", "shared memory");

  final LinkTable links = new LinkTable();

  private final Hosts hosts;
  private final Executor actor;
  private final TreeMap<Integer, KnownHost> known = new TreeMap<>();

  /** One at a time, so that they do not share a link. The first is under way. */
  private final Queue<Probe> probes = new ArrayDeque<>();

  private record Probe(int from, int to) {}

  /**
   * @param actor runs tasks on the thread that uses this
   */
  HostPool(Hosts hosts, Executor actor) {
    this.hosts = hosts;
    this.actor = actor;
  }

  KnownHost add(HostInfo info) {
    KnownHost host = new KnownHost(info, speed(info));
    boolean idle = probes.isEmpty();
    for (KnownHost other : known.descendingMap().values().stream().limit(PARTNERS).toList()) {
      if (besideCoordinator(host) && besideCoordinator(other)) {
        links.measured(host.number(), other.number(), LinkTable.UNLIMITED);
      } else {
        probes.add(new Probe(host.number(), other.number()));
        probes.add(new Probe(other.number(), host.number()));
      }
    }
    known.put(host.number(), host);
    if (idle) {
      probeNext();
    }
    return host;
  }

  /** The run's own hosts are alike, and only disturb each other's trials. */
  private double speed(HostInfo info) {
    double said = Math.max(1, info.offer().speed());
    return known.values().stream()
        .filter(other -> KnownHost.isOwn(info) && other.own())
        .filter(other -> other.info.facts().hardware().equals(info.facts().hardware()))
        .map(other -> other.speed)
        .findFirst()
        .orElse(said);
  }

  private static boolean besideCoordinator(KnownHost host) {
    return NO_NETWORK.contains(host.info.facts().route());
  }

  private void probeNext() {
    Probe probe = probes.peek();
    if (probe != null) {
      var _ =
          hosts
              .measure(probe.from(), probe.to())
              .copy()
              .orTimeout(PROBE_SECONDS, TimeUnit.SECONDS)
              .whenComplete((speed, _) -> actor.execute(() -> probed(speed)));
    }
  }

  private void probed(@Nullable LinkSpeed speed) {
    Probe probe = probes.remove();
    if (speed != null && known.containsKey(probe.from()) && known.containsKey(probe.to())) {
      links.measured(probe.from(), probe.to(), speed.bytesPerSecond());
    }
    probeNext();
  }

  /** Whether its links to the hosts that came before it are known. */
  boolean measured(KnownHost host) {
    return probes.stream().noneMatch(p -> Math.max(p.from(), p.to()) == host.number());
  }

  @Nullable KnownHost remove(int number) {
    links.forget(number);
    return known.remove(number);
  }

  @Nullable KnownHost find(int number) {
    return known.get(number);
  }

  KnownHost get(int number) {
    return Objects.requireNonNull(known.get(number));
  }

  Collection<KnownHost> all() {
    return List.copyOf(known.values());
  }
}
