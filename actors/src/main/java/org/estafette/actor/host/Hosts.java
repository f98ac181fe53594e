package org.estafette.actor.host;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.actor.protocol.HostPurpose;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.Endpoint;
import org.estafette.fault.Fault;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.estafette.training.config.faultplan.FaultFormat;
import org.estafette.training.monitor.Newest;
import org.estafette.training.record.PlainText;
import org.estafette.training.transport.LinkSpeed;
import org.estafette.training.transport.PacketEnd;
import org.estafette.training.transport.PacketPeer;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's end, host 0. It registers hosts for as long as the run's actor lives, but does
 * not need that actor's thread, which may therefore wait for a host. Thread-safe.
 */
public final class Hosts implements PacketSender {
  public static final int MAX_HOSTS = 256;

  /** Numbers that one coordinator gives out; its successor begins above them. */
  private static final int PER_GENERATION = 100_000;

  private static final long MAX_BYTES = 1L << 50;
  private static final long PROBE_SECONDS = 120;
  private static final int REMEMBERED = 1024;

  private final TensorPort port;
  private final Set<String> hostedWorkers = new HashSet<>();
  private final Callbacks calls;
  private final PacketEnd packets;
  private final Map<HostPurpose, Listener> listeners = new HashMap<>();
  private final Map<Integer, Entry> live = new TreeMap<>();
  private final Map<Long, Probe> probes = new HashMap<>();
  private final Newest<Address> nodes = new Newest<>(REMEMBERED, node -> {});

  /** Their repeated registrations may still be on the way. */
  private final Newest<ActorRef<?>> dismissed = new Newest<>(REMEMBERED, actor -> {});

  private @Nullable ActorRef<Object> actor;
  private Observer observer = new Observer() {};
  private int last;
  private int limit;
  private long lastProbe;
  private @Nullable String over;
  private boolean closed;

  /**
   * Called in the order of the events, on one thread that all listeners share, so they should only
   * pass them on. If a method throws, the run fails.
   */
  public interface Listener {
    void joined(HostInfo host);

    /**
     * A host is gone; no packet of it follows. If it still runs, it joins again under a new number.
     *
     * @param orderly whether it has left on purpose
     */
    void lost(HostInfo host, String why, boolean orderly);

    /** Takes over a packet. A sender is held back while too many of its payloads are open. */
    void packet(int from, Packet packet);

    /** The run's actor has stopped, and all hosts are gone. This is the last call. */
    default void closed() {}
  }

  /** What the run's actor hears, on any thread. */
  public interface Observer {
    default void faultReported(long id, long met) {}

    default void failed(Throwable cause) {}
  }

  private static final class Entry {
    final HostInfo info;
    final ActorRef<HostMessage.ToHost> actor;
    final Endpoint endpoint;
    final Listener listener;
    boolean joined;
    @Nullable Integer worker;

    Entry(HostInfo info, HostMessage.RegisterHost m, Listener listener) {
      this.info = info;
      this.actor = m.actor();
      this.endpoint = m.endpoint();
      this.listener = listener;
    }
  }

  private record Probe(int from, int to, CompletableFuture<LinkSpeed> result) {}

  /** Does nothing before {@link #begin}, but can be subscribed to. */
  public Hosts(TensorPort port) {
    this.port = port;
    this.calls = new Callbacks("hosts", e -> observer().failed(e));
    this.packets = port.packets().coordinator(calls, new Receiver());
  }

  /**
   * Takes the hosts of one purpose. Until then they wait.
   *
   * @throws IllegalStateException if somebody has subscribed to it already
   */
  public synchronized void subscribe(HostPurpose purpose, Listener listener) {
    boolean first = listeners.putIfAbsent(purpose, listener) == null;
    Require.state(first, "a second listener for %s (expected one)", purpose);
    if (closed) {
      calls.execute(listener::closed);
    } else if (actor != null) {
      actor.tell(new HostsActor.Announce());
    }
  }

  @Override
  public Lease lease(long elements) {
    return packets.lease(elements);
  }

  @Override
  public void send(int host, Packet packet) {
    packets.send(host, packet);
  }

  /**
   * Probes the link from one host to another, either of which may be the coordinator. That takes up
   * to about three seconds, and shares the link with other traffic. It fails if a host is lost.
   */
  public synchronized CompletableFuture<LinkSpeed> measure(int from, int to) {
    Entry asked = live.get(from);
    if (from == COORDINATOR) {
      return packets.measure(to);
    }
    if (asked == null || (to != COORDINATOR && !live.containsKey(to))) {
      return CompletableFuture.failedFuture(noLink(from, to));
    }
    Probe probe = new Probe(from, to, new CompletableFuture<>());
    probes.put(++lastProbe, probe);
    asked.actor.tell(new HostMessage.MeasureHostLink(lastProbe, to));
    // A member's control messages may be lost.
    return probe.result().copy().orTimeout(PROBE_SECONDS, TimeUnit.SECONDS);
  }

  private static IllegalStateException noLink(int from, int to) {
    return new IllegalStateException("host " + from + " or host " + to + " is lost");
  }

  /** Takes a host's number away. If it still runs, it registers again. */
  public synchronized void drop(int host, String why) {
    remove(live.get(host), why, true);
  }

  /** Sends a host away for good; it ends with this reason. */
  public synchronized void refuse(int host, String why) {
    remove(live.get(host), why, false);
  }

  /** Records that hosts compute the steps of the worker with this key. */
  public synchronized void addHostedWorker(String workerKey) {
    hostedWorkers.add(workerKey);
  }

  public synchronized boolean isHostedWorker(String workerKey) {
    return hostedWorkers.contains(workerKey);
  }

  /** Lets the faults of messages that name a worker act on this host's packets; null for none. */
  public synchronized void countAs(int host, @Nullable PeerId worker) {
    Entry entry = live.get(host);
    if (entry != null) {
      entry.worker = worker == null ? null : worker.slot();
      publish();
    }
  }

  /** Starts a fault at a host's node for {@code left} seconds, and tells the host's listener. */
  public synchronized void inject(int host, long id, Fault fault, double left, long seed) {
    Entry entry = live.get(host);
    if (entry != null) {
      entry.actor.tell(new HostMessage.InjectHostFault(id, left, seed, FaultFormat.render(fault)));
    }
  }

  /** The hosts of all purposes that have joined and are not lost. */
  public synchronized List<HostInfo> all() {
    return live.values().stream().filter(e -> e.joined).map(e -> e.info).toList();
  }

  /** The process of the hosts with this key has exited. */
  public synchronized void died(String key, int status) {
    for (Entry entry : List.copyOf(live.values())) {
      if (entry.info.key().equals(key)) {
        remove(entry, "its process died (status " + status + ")", false);
      }
    }
  }

  /** Starts to register hosts, with a child of the calling actor. The first generation is 1. */
  public synchronized void begin(ActorContext<?> parent, long generation, Observer observer) {
    this.observer = observer;
    last = (int) ((generation - 1) % (Integer.MAX_VALUE / PER_GENERATION)) * PER_GENERATION;
    limit = last + PER_GENERATION - 1;
    packets.open();
    actor = parent.spawn(HostsActor.create(this), "hosts");
    if (!listeners.isEmpty()) {
      actor.tell(new HostsActor.Announce());
    }
  }

  /** Whether a host has ever registered from that member. */
  public synchronized boolean cameFrom(Address node) {
    return nodes.contains(node);
  }

  /** Tells all hosts, and later ones, that the run is over. */
  public synchronized void end(String reason) {
    over = reason;
    live.values().forEach(e -> e.actor.tell(new HostMessage.HostRunOver(reason)));
    close();
  }

  /** Forgets all hosts. Unless the run is over, they wait for another coordinator. */
  public synchronized void close() {
    if (!closed) {
      closed = true;
      packets.close();
      live.clear();
      failProbes();
      listeners.values().forEach(listener -> calls.execute(listener::closed));
    }
  }

  /** Takes a message that the gateway has checked, from any thread. */
  public synchronized void tell(HostMessage.ToCoordinator message) {
    if (actor != null) {
      actor.tell(message);
    }
  }

  /**
   * @param watch is given the actor of a new host
   */
  synchronized void register(HostMessage.RegisterHost m, Consumer<ActorRef<?>> watch) {
    Listener listener = listeners.get(m.purpose());
    if (over != null) {
      m.actor().tell(new HostMessage.HostRunOver(over));
    }
    if (closed || listener == null) {
      return;
    }
    Entry known = find(m.actor());
    if (known != null) {
      welcome(known);
    } else if (dismissed.contains(m.actor())) {
      m.actor().tell(new HostMessage.HostDropped(m.number(), "it was sent away", false));
    } else if (m.number() != 0) {
      m.actor().tell(new HostMessage.HostDropped(m.number(), "the coordinator has lost it", true));
    } else if (admit(m, listener)) {
      watch.accept(m.actor());
    }
  }

  private boolean admit(HostMessage.RegisterHost m, Listener listener) {
    String key = PlainText.line(m.key(), PlainText.REASON);
    for (Entry other : List.copyOf(live.values())) {
      if (other.info.key().equals(key) && other.info.purpose().equals(m.purpose())) {
        if (m.endpoint().guest() != 0 && !m.facts().sharesProcessWith(other.info.facts())) {
          return false; // The guest asks again, and gets the key once its holder is gone.
        }
        String why = "another host registered with its key; " + WorkerMessage.Replaced.REMEDY;
        remove(other, why, false);
      }
    }
    if (live.size() >= MAX_HOSTS || last == limit) {
      String why = "the run has no room for more hosts (expected at most " + MAX_HOSTS + ")";
      m.actor().tell(new HostMessage.HostDropped(0, why, false));
      return false;
    }
    boolean guest = m.endpoint().guest() != 0;
    HostInfo info = new HostInfo(++last, key, m.purpose(), m.facts(), m.offer(), guest);
    live.put(last, new Entry(info, m, listener));
    nodes.add(m.actor().path().address());
    publish();
    return true;
  }

  synchronized void on(HostMessage.FromHost message) {
    Entry from = live.get(message.host());
    if (from == null) {
      return;
    }
    switch (message) {
      case HostMessage.HostLeft m -> {
        String failure = m.failure();
        dismissed.add(from.actor);
        forget(from, failure == null ? "left gracefully" : failure, failure == null);
      }
      case HostMessage.HostLinkFailed m -> {
        // The sender goes, so that no host can have another one taken out of the run.
        Entry to = live.get(m.to());
        if (to != null || m.to() == COORDINATOR) {
          String whom = to == null ? "the coordinator" : to.info.key();
          remove(from, "its packets do not reach " + whom, true);
        }
      }
      case HostMessage.HostLinkMeasured m -> {
        Probe probe = probes.get(m.id());
        if (probe != null && probe.from() == m.host()) {
          probes.remove(m.id());
          LinkSpeed speed = new LinkSpeed(m.bytesPerSecond(), m.roundTripSeconds());
          calls.execute(() -> probe.result().complete(speed));
        }
      }
      case HostMessage.HostFaultReport m ->
          observer.faultReported(m.id(), Math.clamp(m.met(), 0, MAX_BYTES));
    }
  }

  /** A host's actor has stopped, or its node was removed. */
  synchronized void stopped(ActorRef<?> host) {
    Entry entry = find(host);
    if (entry != null) {
      boolean remote = host.path().address().hasGlobalScope();
      forget(entry, remote ? "its node cannot be reached" : "its actor ended", false);
    }
  }

  private @Nullable Entry find(ActorRef<?> host) {
    return live.values().stream().filter(e -> e.actor.equals(host)).findFirst().orElse(null);
  }

  private void remove(@Nullable Entry entry, String why, boolean again) {
    if (entry != null) {
      if (!again) {
        dismissed.add(entry.actor);
      }
      entry.actor.tell(new HostMessage.HostDropped(entry.info.number(), why, again));
      forget(entry, why, false);
    }
  }

  private void forget(Entry entry, String why, boolean orderly) {
    live.remove(entry.info.number());
    publish();
    if (entry.joined) {
      calls.execute(() -> entry.listener.lost(entry.info, why, orderly));
    }
    failProbes();
  }

  private void failProbes() {
    probes
        .values()
        .removeIf(p -> {
          boolean lost =
              !live.containsKey(p.from()) || (p.to() != COORDINATOR && !live.containsKey(p.to()));
          if (lost) {
            calls.execute(() -> p.result().completeExceptionally(noLink(p.from(), p.to())));
          }
          return lost;
        });
  }

  private void publish() {
    packets.update(
        last,
        live.values().stream()
            .map(e -> new PacketPeer(e.info.number(), e.endpoint, e.worker))
            .toList());
    live.values().forEach(this::welcome);
  }

  /** Only members reach each other directly, and a guest learns no addresses. */
  private void welcome(Entry to) {
    List<PacketPeer> hosts = new ArrayList<>();
    for (Entry e : live.values()) {
      Endpoint direct = to.info.guest() || e.info.guest() ? null : e.endpoint;
      hosts.add(new PacketPeer(e.info.number(), direct, e.worker));
    }
    to.actor.tell(new HostMessage.HostRegistered(to.info.number(), port.endpoint(), last, hosts));
  }

  private synchronized Observer observer() {
    return observer;
  }

  /** Null if the host is lost, or has been greeted before. */
  private synchronized @Nullable Entry join(int host) {
    Entry entry = live.get(host);
    if (entry == null || entry.joined) {
      return null;
    }
    entry.joined = true;
    return entry;
  }

  private synchronized @Nullable Listener listenerOf(int host) {
    Entry entry = live.get(host);
    return entry == null || !entry.joined ? null : entry.listener;
  }

  private final class Receiver implements PacketEnd.Receiver {
    @Override
    public void greeted(int from) {
      Entry entry = join(from);
      if (entry != null) {
        entry.listener.joined(entry.info);
      }
    }

    @Override
    public void packet(int from, Packet packet) {
      Listener listener = listenerOf(from);
      if (listener == null) {
        packet.close();
      } else {
        listener.packet(from, packet);
      }
    }

    @Override
    public void unreachable(int host) {
      drop(host, "the coordinator's packets do not reach it");
    }
  }
}
