package org.estafette.actor.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.estafette.actor.control.Actors;
import org.estafette.actor.protocol.HostOffer;
import org.estafette.actor.protocol.HostPurpose;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.fault.Fault;
import org.estafette.training.transport.TensorPort;

/**
 * A host's own end: it finds the coordinator, registers there, and does so again under a new number
 * whenever it has lost its old one. Thread-safe.
 */
public final class Host {
  private static final AtomicLong NAMES = new AtomicLong();

  private final ActorRef<Object> actor;
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  /**
   * Who registers.
   *
   * @param key identifies the host across restarts, and replaces a host with the same key and
   *     purpose. A guest's must be that of its node, with or without a suffix such as "-2".
   * @param patience how long it may be without a coordinator
   */
  public record Setup(
      String key, HostPurpose purpose, NodeFacts facts, HostOffer offer, Duration patience) {
    /** With the patience of a member's worker. */
    public Setup(String key, HostPurpose purpose, NodeFacts facts, HostOffer offer) {
      this(key, purpose, facts, offer, Duration.ofMinutes(2));
    }
  }

  /**
   * Called in the order of the events, on one thread that the host has for this. If a method
   * throws, the host {@linkplain #fail fails}.
   */
  public interface Listener {
    /**
     * The host has a number.
     *
     * @param sender drops all packets once this number is lost
     */
    void registered(int number, PacketSender sender);

    /** Takes over a packet. A sender is held back while too many of its payloads are open. */
    void packet(int from, Packet packet);

    /** The host has lost its number, and with it all other hosts. It registers again. */
    void coordinatorLost(String why);

    /**
     * A fault was {@linkplain Hosts#inject injected}. The port's {@link TensorPort#activeFaults}
     * have it already, so this has to act only on a {@link Fault.Kill}.
     */
    default void fault(Fault fault) {}
  }

  private Host(ActorSystem<?> system, TensorPort port, Setup setup, Listener listener) {
    this.actor =
        system.systemActorOf(
            Actors.<Object>withTimers(
                (c, timers) -> new HostActor(c, timers, port, setup, listener, ended)),
            "host-" + NAMES.incrementAndGet(),
            Props.empty());
  }

  /** Starts a host at a member, at a guest or beside the coordinator, from any thread. */
  public static Host start(ActorSystem<?> system, TensorPort port, Setup setup, Listener listener) {
    return new Host(system, port, setup, listener);
  }

  /**
   * Completed after the listener's last call: with the reason if the run is over or the host has
   * left. It fails with a {@link org.estafette.actor.discovery.JoinException} if the host was
   * refused or has found no coordinator in time, and otherwise with the reason for its failure.
   */
  public CompletableFuture<String> ended() {
    return ended.copy();
  }

  public void leave() {
    actor.tell(new HostActor.Leave());
  }

  /** Leaves the run, and tells the coordinator why the host cannot continue. */
  public void fail(String reason) {
    actor.tell(new HostActor.Fail(reason, new IllegalStateException(reason)));
  }
}
