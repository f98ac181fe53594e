package org.estafette.algorithm.path.modules;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.ModulesLostException;
import org.estafette.algorithm.path.PathPlan;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Modules on {@linkplain ModuleServer module servers}, with the same results as {@link
 * LocalModules}. It does not wait for an outer step, so several servers take theirs at once, but it
 * keeps at most a path's worth of memory under way.
 *
 * <p>Each server gets its packets in order. A snapshot therefore needs no agreement between them:
 * it is announced to all at the same place among the steps. Thread-safe; float32 only.
 */
public final class RemoteModules implements ModuleStore {
  private final PathPlan plan;
  private final List<Integer> hostOf;
  private final long session;
  private final PacketSender sender;
  private final Waiting waiting;
  private final long window;

  /** Elements that each server has not confirmed yet. */
  private final Map<Integer, Long> underWay = new HashMap<>();

  private final Map<Long, Request> requests = new HashMap<>();
  private long lastNumber;
  private @Nullable String lost;

  /** How a caller waits while packets are passed to {@link #on}. */
  @FunctionalInterface
  public interface Waiting {
    /** Returns once the condition holds, which only {@link #on} and {@link #lose} bring about. */
    void until(BooleanSupplier condition);
  }

  private static final class Request {
    final int host;
    final FlatVector into;
    long filled;

    Request(int host, FlatVector into) {
      this.host = host;
      this.into = into;
    }

    boolean done() {
      return filled == into.length();
    }
  }

  /**
   * Makes the servers drop what they hold, and gives them their modules.
   *
   * @param hostOf the server of each module
   * @param session differs from that of any earlier store, whose answers may still be under way
   */
  public RemoteModules(
      PathPlan plan, List<Integer> hostOf, long session, PacketSender sender, Waiting waiting) {
    this.plan = plan;
    this.hostOf = List.copyOf(hostOf);
    this.session = session;
    this.sender = sender;
    this.waiting = waiting;
    this.window =
        IntStream.range(0, plan.shape().levels()).mapToLong(l -> plan.level(l).length()).sum();
    for (int module = 0; module < plan.shape().modules(); module++) {
      int host = hostOf.get(module);
      if (underWay.putIfAbsent(host, 0L) == null) {
        tell(host, new ModuleMessage.Begin(session));
      }
      tell(host, new ModuleMessage.Hold(module, plan.module(module).length()));
    }
  }

  /** Whether a server says with this packet that it would like to leave. */
  public static boolean asksToLeave(Packet packet) {
    return ModuleMessage.of(packet.head()) instanceof ModuleMessage.Leaving;
  }

  /** The packet that lets a server leave. */
  public static Packet farewell() {
    return Packet.of(new ModuleMessage.Farewell().head());
  }

  @Override
  public void write(int module, long version, String vector, FlatVector values) {
    send(module, values, new ModuleMessage.Write(module, version, vector));
  }

  @Override
  public void apply(int module, FlatVector delta, double weight) {
    send(module, delta, new ModuleMessage.Apply(module, weight));
  }

  private void send(int module, FlatVector vector, ModuleMessage use) {
    checkLength(module, vector);
    await(() -> underWay.values().stream().mapToLong(n -> n).sum() + vector.length() <= window);
    int host = hostOf.get(module);
    // No snapshot is read in between, so the server needs only one vector for both directions.
    synchronized (this) {
      checkReachable();
      underWay.merge(host, vector.length(), Long::sum);
      Pieces.send(vector, sender, host, ModuleMessage.Piece::new);
      tell(host, use);
    }
  }

  @Override
  public void read(int module, String vector, FlatVector into) {
    read(ModuleMessage.NEWEST, new int[] {module}, vector, List.of(into));
  }

  @Override
  public void readParameters(int[] modules, List<FlatVector> into) {
    read(ModuleMessage.NEWEST, modules, PARAMETERS, into);
  }

  private void read(long snapshot, int[] modules, String vector, List<FlatVector> into) {
    List<Request> own = new ArrayList<>();
    synchronized (this) {
      checkReachable();
      for (int i = 0; i < modules.length; i++) {
        checkLength(modules[i], into.get(i));
        Request request = new Request(hostOf.get(modules[i]), into.get(i));
        own.add(request);
        requests.put(++lastNumber, request);
        tell(request.host, new ModuleMessage.Read(lastNumber, snapshot, modules[i], vector));
      }
    }
    await(() -> own.stream().allMatch(Request::done));
  }

  /** Taking a snapshot never fails, though reading it may. */
  @Override
  public synchronized Snapshot snapshot(List<String> vectors) {
    long number = ++lastNumber;
    tellAll(new ModuleMessage.Keep(number, vectors));
    return new Snapshot() {
      private boolean closed;

      @Override
      public void read(int module, String vector, FlatVector into) {
        RemoteModules.this.read(number, new int[] {module}, vector, List.of(into));
      }

      @Override
      public void close() {
        synchronized (RemoteModules.this) {
          if (!closed) {
            closed = true;
            tellAll(new ModuleMessage.Forget(number));
          }
        }
      }
    };
  }

  /**
   * Takes over a packet of a server.
   *
   * @throws IllegalArgumentException if the server should not have sent it
   */
  public synchronized void on(int from, Packet packet) {
    try (packet) {
      switch (ModuleMessage.of(packet.head())) {
        case ModuleMessage.Received m when current(m.session()) -> received(from, m.elements());
        case ModuleMessage.Values m when current(m.session()) -> {
          Request request = requests.get(m.request());
          if (request == null || request.host != from) {
            throw new IllegalArgumentException(m + " (expected only values that were asked for)");
          }
          request.filled += Pieces.receive(packet, m.offset(), request.into, request.filled);
          if (request.done()) {
            requests.remove(m.request());
          }
        }
        default -> {}
      }
    }
  }

  private boolean current(long of) {
    return of == session && lost == null;
  }

  private void received(int from, long elements) {
    long sent = underWay.getOrDefault(from, 0L);
    Require.argument(
        elements >= 1 && elements <= sent,
        "a receipt for %s numbers (expected 1 to %s)",
        elements,
        sent);
    underWay.put(from, sent - elements);
  }

  /** The servers that an answer is expected from. */
  public synchronized List<Integer> awaited() {
    return underWay.keySet().stream()
        .filter(h ->
            underWay.getOrDefault(h, 0L) > 0
                || requests.values().stream().anyMatch(r -> r.host == h))
        .toList();
  }

  /** From now on all calls fail for this reason, also those that wait, and nothing is sent. */
  public synchronized void lose(String why) {
    if (lost == null) {
      lost = why;
      requests.clear();
    }
  }

  /** The servers keep their modules until they get others, or the run ends. */
  @Override
  public void close() {}

  private void await(BooleanSupplier condition) {
    waiting.until(() -> {
      synchronized (this) {
        return lost != null || condition.getAsBoolean();
      }
    });
    checkReachable();
  }

  private synchronized void checkReachable() {
    if (lost != null) {
      throw new ModulesLostException(lost);
    }
  }

  private void checkLength(int module, FlatVector vector) {
    long length = plan.module(module).length();
    Require.argument(
        vector.length() == length,
        "module %s: length=%s (expected %s)",
        module,
        vector.length(),
        length);
  }

  private void tellAll(ModuleMessage message) {
    if (lost == null) {
      underWay.keySet().forEach(host -> tell(host, message));
    }
  }

  private void tell(int host, ModuleMessage message) {
    sender.send(host, Packet.of(message.head()));
  }
}
