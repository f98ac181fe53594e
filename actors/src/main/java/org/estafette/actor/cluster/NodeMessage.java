package org.estafette.actor.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.Set;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;

/** Messages to the actor of a joining node. */
sealed interface NodeMessage {
  /**
   * Addresses at which a cluster may be found.
   *
   * @param found the addresses that the lookup returned
   * @param all those addresses plus their aliases
   */
  record Addresses(List<HostPort> found, List<HostPort> all) implements NodeMessage {}

  record NoAddresses(String why) implements NodeMessage {}

  record LookUp() implements NodeMessage {}

  record Diagnose() implements NodeMessage {}

  record Diagnosed(String text, boolean last) implements NodeMessage {}

  record Servers(Set<ActorRef<ServerMessage>> reachable) implements NodeMessage {}

  /**
   * A node was removed from the cluster.
   *
   * @param selfLeaving whether the event only means that this node is leaving
   */
  record MemberLeft(Address node, boolean selfLeaving) implements NodeMessage {}

  record Described(RunDescription run, ActorRef<ServerMessage> server) implements NodeMessage {}

  record NoAnswer(String why) implements NodeMessage {}

  record Opened(RunDescription run, NodeResources parts) implements NodeMessage {}

  record CannotOpen(Throwable cause) implements NodeMessage {}

  /** A worker has learned that the run is over, or the coordinator has announced it. */
  record RunOver(String reason) implements NodeMessage {}

  record MemberUp() implements NodeMessage {}

  record ContactLost(String why) implements NodeMessage {}

  record TimedOut() implements NodeMessage {}

  /** Submit the rounds in progress, then stop. */
  record Leave() implements NodeMessage {}

  record LeaveNow() implements NodeMessage {}
}
