package org.estafette.actor.module;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.HostPurpose;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.modules.ModulePlacement;
import org.estafette.algorithm.path.modules.RemoteModules;
import org.estafette.cache.Sizes;
import org.estafette.training.feature.paths.ConfiguredModules;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's side of the module servers: which have joined, and the store that is on them.
 * It hears of packets and losses on the hosts' thread, so any other may wait for the store.
 * Thread-safe.
 *
 * <p>Before a server leaves in order, the run writes a checkpoint, for which the server waits up to
 * {@code cluster.leave-within}. If one joins while fewer than {@code paths.servers} hold modules,
 * the run writes a checkpoint, and divides the modules anew. After a failover of the coordinator,
 * the successor fills the servers from the newest checkpoint.
 */
final class ModuleServers {
  static final HostPurpose PURPOSE = new HostPurpose("modules");

  /** Seconds without an answer after which the run's status says so. */
  private static final int NOTICED = 3;

  /**
   * Seconds of silence after which a server counts as lost. The cluster notices a dead node much
   * sooner, but not a stuck one, nor one that is shutting down.
   */
  private static final int GIVEN_UP = 120;

  private final Hosts hosts;
  private final ModulePlacement placement;
  private final int wanted;
  private final Runnable changed;
  private final Consumer<String> stalled;
  private final Map<Integer, HostInfo> present = new TreeMap<>();
  private final Set<HostInfo> leaving = new HashSet<>();
  private final List<String> news = new ArrayList<>();
  private @Nullable Open open;
  private long sessions;
  private long packets;

  private record Open(ModuleMap map, RemoteModules store) {}

  /**
   * Does nothing before {@link #start}.
   *
   * @param wanted number of servers
   * @param changed is called on any thread when a server has joined, is lost or wants to leave
   * @param stalled is told on any thread who does not answer, and "" when that is over
   */
  ModuleServers(
      Hosts hosts,
      ModulePlacement placement,
      int wanted,
      Runnable changed,
      Consumer<String> stalled) {
    this.hosts = hosts;
    this.placement = placement;
    this.wanted = wanted;
    this.changed = changed;
    this.stalled = stalled;
  }

  void start() {
    hosts.subscribe(PURPOSE, new Events());
  }

  /** What has happened since the last call, for users. */
  synchronized List<String> news() {
    List<String> lines = List.copyOf(news);
    news.clear();
    return lines;
  }

  synchronized boolean complete() {
    return staying().size() >= wanted;
  }

  /** Where the modules would go now; empty if they do not fit. */
  synchronized Optional<ModuleMap> place() {
    return ModuleMap.of(placement, staying(), wanted);
  }

  private List<HostInfo> staying() {
    return present.values().stream().filter(server -> !leaving.contains(server)).toList();
  }

  /** What the run waits for, if it cannot {@link #place} the modules or wants more servers. */
  synchronized String missing() {
    List<HostInfo> servers = staying();
    String need = Sizes.bytes(ConfiguredModules.largestShare(placement, wanted));
    if (servers.size() < wanted) {
      int more = wanted - servers.size();
      return "waiting for "
          + (servers.isEmpty() ? more : more + " more")
          + (more == 1 ? " module server" : " module servers")
          + " (`estafette node --modules`) with "
          + need
          + " of memory";
    }
    return "waiting for more module servers, or larger ones: each of "
        + wanted
        + " needs "
        + need
        + ", and these have "
        + servers.stream()
            .map(server -> Sizes.bytes(ModuleMap.memory(server)))
            .collect(Collectors.joining(", "));
  }

  /** Gives the servers their modules, still without values. Any earlier store is lost. */
  synchronized ModuleStore open(ModuleMap map) {
    lose("the modules were placed anew");
    RemoteModules store =
        new RemoteModules(placement.plan(), map.hosts(), ++sessions, hosts, this::await);
    open = new Open(map, store);
    if (!staying().containsAll(map.held().keySet())) {
      lose("a module server has gone");
    }
    return store;
  }

  /** Whether the store is open, and none of its servers is lost. */
  synchronized boolean intact() {
    return open != null;
  }

  /** Whether one of the store's servers wants to leave, or more of those wanted could share it. */
  synchronized boolean shouldMove() {
    if (open == null) {
      return false;
    }
    int used = open.map().held().size();
    return !leaving.isEmpty()
        || (used < wanted
            && present.size() > used
            && place().filter(map -> map.held().size() > used).isPresent());
  }

  /** Gives the store up, whose calls then fail for this reason, and lets those go that want to. */
  synchronized void lose(String why) {
    if (open != null) {
      open.store().lose(why);
      open = null;
      notifyAll();
    }
    List.copyOf(leaving).forEach(this::dismiss);
  }

  private void dismiss(HostInfo server) {
    leaving.remove(server);
    present.remove(server.number());
    news.add(ModuleMap.name(server) + " has left");
    hosts.send(server.number(), RemoteModules.farewell());
  }

  private boolean holds(HostInfo server) {
    return open != null && open.map().held().containsKey(server);
  }

  private synchronized void await(BooleanSupplier condition) {
    int quiet = 0;
    boolean noticed = false;
    try {
      while (!condition.getAsBoolean()) {
        long before = packets;
        wait(1000);
        // Counted in waits, so that the time in which this machine sleeps does not count.
        quiet = packets == before ? quiet + 1 : 0;
        if (quiet >= NOTICED && open != null) {
          noticed = true;
          onSilence(open.store().awaited(), quiet);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      lose("the wait for the module servers was interrupted");
    } finally {
      if (noticed) {
        stalled.accept("");
      }
    }
  }

  private void onSilence(List<Integer> awaited, int seconds) {
    for (HostInfo server : List.copyOf(present.values())) {
      if (awaited.contains(server.number())) {
        stalled.accept("the module server " + ModuleMap.name(server) + " does not answer");
        if (seconds >= GIVEN_UP) {
          String why = "it has not answered for " + seconds + " s";
          gone(server, why);
          hosts.drop(server.number(), why);
        }
      }
    }
  }

  private synchronized void gone(HostInfo server, String why) {
    leaving.remove(server);
    if (present.remove(server.number()) == null) {
      return;
    }
    Open before = open;
    if (before != null && holds(server)) {
      String text =
          ModuleMap.name(server) + " is lost with " + before.map().modulesOf(server) + ": " + why;
      news.add(text);
      lose("the module server " + text);
    } else {
      news.add(ModuleMap.name(server) + ", which held no modules, is gone: " + why);
    }
    changed.run();
  }

  private synchronized void wantsToLeave(int host) {
    HostInfo server = present.get(host);
    if (server != null && leaving.add(server)) {
      if (!holds(server)) {
        dismiss(server);
      }
      changed.run();
    }
  }

  private synchronized @Nullable RemoteModules store() {
    return open == null ? null : open.store();
  }

  private final class Events implements Hosts.Listener {
    @Override
    public void joined(HostInfo server) {
      synchronized (ModuleServers.this) {
        present.put(server.number(), server);
        if (open != null && !shouldMove()) {
          news.add(ModuleMap.name(server) + " has joined as a spare");
        }
      }
      changed.run();
    }

    @Override
    public void lost(HostInfo server, String why, boolean orderly) {
      gone(server, orderly ? "it has left without waiting for the run" : why);
    }

    @Override
    public void packet(int from, Packet packet) {
      boolean passedOn = false;
      try {
        RemoteModules store = store();
        if (RemoteModules.asksToLeave(packet)) {
          wantsToLeave(from);
        } else if (store != null) {
          passedOn = true;
          store.on(from, packet);
        }
      } catch (IllegalArgumentException e) {
        hosts.refuse(from, "it sent " + e.getMessage());
      } finally {
        if (!passedOn) {
          packet.close();
        }
      }
      synchronized (ModuleServers.this) {
        packets++;
        ModuleServers.this.notifyAll();
      }
    }

    @Override
    public void closed() {
      lose("the run has ended");
    }
  }
}
