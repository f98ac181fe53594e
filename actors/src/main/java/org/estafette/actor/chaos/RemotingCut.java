package org.estafette.actor.chaos;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import akka.remote.testkit.Blackhole;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import akka.remote.testkit.ThrottleMode;
import akka.remote.testkit.Unthrottled;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.estafette.training.fault.NodeFaults;
import scala.jdk.javaapi.CollectionConverters;

/** Drops all of Akka's messages from and to a node while a fault isolates it. */
public final class RemotingCut {
  /** The setting that an actor system needs for this. By itself it drops nothing. */
  public static final String SWITCH = "akka.remote.artery.advanced.test-mode";

  /** Akka drops by address, so a new node must be found within the time of its handshake. */
  private static final long LOOK_NANOS = 5_000_000;

  private final ActorSystem<?> system;
  private final NodeFaults faults;
  private final ArteryTransport transport;

  private RemotingCut(ActorSystem<?> system, NodeFaults faults) {
    this.system = system;
    this.faults = faults;
    var provider = ((ExtendedActorSystem) system.classicSystem()).provider();
    this.transport = (ArteryTransport) ((RemoteActorRefProvider) provider).transport();
  }

  /** Lets the isolations among these faults strike that system. */
  public static void prepare(ActorSystem<?> system, NodeFaults faults) {
    RemotingCut cut = new RemotingCut(system, faults);
    faults.onIsolation(
        () -> Thread.ofPlatform().name("estafette-isolation").daemon().start(cut::hold));
  }

  /** It is synchronized, so that the end of one isolation cannot undo the beginning of the next. */
  private synchronized void hold() {
    Set<Address> cut = new HashSet<>();
    while (faults.isolated() && !system.whenTerminated().isCompleted()) {
      for (Address other : CollectionConverters.asJava(transport.remoteAddresses())) {
        if (cut.add(other)) {
          set(other, Blackhole.getInstance());
        }
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
    cut.forEach(other -> set(other, Unthrottled.getInstance()));
  }

  private void set(Address other, ThrottleMode mode) {
    var _ = transport.managementCommand(new SetThrottle(other, Direction.bothDirection(), mode));
  }
}
