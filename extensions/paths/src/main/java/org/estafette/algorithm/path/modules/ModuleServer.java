package org.estafette.algorithm.path.modules;

import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Pages;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Holds some modules for the coordinator's {@link RemoteModules}, which tells it their sizes and
 * values. It knows nothing else about the model. Fed by one thread.
 */
public final class ModuleServer implements AutoCloseable {
  private final PacketSender sender;
  private final long memoryBytes;
  private final Map<Integer, Long> lengths = new HashMap<>();
  private final Map<Long, ModuleStore.Snapshot> snapshots = new HashMap<>();
  private final LocalModules modules;
  private long session;
  private boolean dismissed;

  /** The vector that is arriving, or is being sent. */
  private Float32Vector transit = Float32Vector.allocate(0);

  private long arrived;

  @FunctionalInterface
  public interface Optimizers {
    OuterOptimizer of(int module, long length);
  }

  /**
   * @param memoryBytes that the server has offered; it refuses more parameters than that
   */
  public ModuleServer(PacketSender sender, Optimizers optimizers, long memoryBytes) {
    this.sender = sender;
    this.memoryBytes = memoryBytes;
    this.modules =
        new LocalModules(this::length, Precision.FLOAT32, m -> optimizers.of(m, length(m)));
  }

  /**
   * Takes over a packet of the coordinator.
   *
   * @throws IllegalArgumentException if it makes no sense
   */
  public void on(Packet packet) {
    try (packet) {
      switch (ModuleMessage.of(packet.head())) {
        case ModuleMessage.Begin m -> {
          close();
          session = m.session();
        }
        case ModuleMessage.Hold m -> hold(m.module(), m.length());
        case ModuleMessage.Piece m -> {
          long elements = Pieces.receive(packet, m.offset(), transit, arrived);
          arrived += elements;
          tell(new ModuleMessage.Received(session, elements));
        }
        case ModuleMessage.Write m ->
            modules.write(m.module(), m.version(), m.vector(), whole(m.module()));
        case ModuleMessage.Apply m -> modules.apply(m.module(), whole(m.module()), m.weight());
        case ModuleMessage.Read m -> read(m);
        case ModuleMessage.Keep m -> snapshots.put(m.snapshot(), modules.snapshot(m.vectors()));
        case ModuleMessage.Forget m -> {
          snapshot(m.snapshot()).close();
          snapshots.remove(m.snapshot());
        }
        case ModuleMessage.Farewell m -> dismissed = true;
        case ModuleMessage other ->
            throw new IllegalArgumentException(other + " (expected a message to a module server)");
      }
    }
  }

  private void hold(int module, long length) {
    long room = memoryBytes / Float.BYTES - elements();
    if (length < 1 || length > room || lengths.putIfAbsent(module, length) != null) {
      throw new IllegalArgumentException(
          Texts.format(
              "module %s of %s numbers (expected a new one of 1 to %s)", module, length, room));
    }
    if (length > transit.length()) {
      Pages.release(transit);
      transit = Float32Vector.allocate(length);
    }
  }

  /** The vector for a module that has just arrived. */
  private Float32Vector whole(int module) {
    expectArrived(length(module));
    arrived = 0;
    return inTransit(module);
  }

  private void read(ModuleMessage.Read m) {
    expectArrived(0);
    Float32Vector values = inTransit(m.module());
    if (m.snapshot() == ModuleMessage.NEWEST) {
      modules.read(m.module(), m.vector(), values);
    } else {
      snapshot(m.snapshot()).read(m.module(), m.vector(), values);
    }
    Pieces.send(
        values,
        sender,
        PacketSender.COORDINATOR,
        offset -> new ModuleMessage.Values(session, m.request(), offset));
  }

  private void expectArrived(long elements) {
    Require.argument(arrived == elements, "%s numbers in pieces (expected %s)", arrived, elements);
  }

  private Float32Vector inTransit(int module) {
    return Float32Vector.wrap(transit.segment().asSlice(0, length(module) * Float.BYTES));
  }

  private long length(int module) {
    return known("module", lengths, module);
  }

  private ModuleStore.Snapshot snapshot(long number) {
    return known("snapshot", snapshots, number);
  }

  private static <K, V> V known(String what, Map<K, V> all, K key) {
    V value = all.get(key);
    if (value == null) {
      throw new IllegalArgumentException(
          what + " " + key + " (expected one of " + all.keySet() + ")");
    }
    return value;
  }

  private void tell(ModuleMessage message) {
    sender.send(PacketSender.COORDINATOR, Packet.of(message.head()));
  }

  /**
   * Asks the coordinator to save the modules. Any thread may call it; {@link #dismissed} follows.
   */
  public void askToLeave() {
    tell(new ModuleMessage.Leaving());
  }

  /** Whether the coordinator has let this server go. */
  public boolean dismissed() {
    return dismissed;
  }

  public int modules() {
    return lengths.size();
  }

  /** The length of their parameters together. */
  public long elements() {
    return lengths.values().stream().mapToLong(n -> n).sum();
  }

  /** Drops all modules, and gives their memory back. */
  @Override
  public void close() {
    snapshots.values().forEach(ModuleStore.Snapshot::close);
    snapshots.clear();
    modules.clear();
    lengths.clear();
    arrived = 0;
  }
}
