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

  /** The lookup found no address. */
  record NoAddresses(String why) implements NodeMessage {}

  /** Time to look for addresses again. */
  record LookUp() implements NodeMessage {}

  /** Time to find out why nobody answers. */
  record Diagnose() implements NodeMessage {}

  /** Why nobody answers. */
  record Diagnosed(String text, boolean last) implements NodeMessage {}

  /** The run actors that are currently reachable. */
  record Servers(Set<ActorRef<ServerMessage>> reachable) implements NodeMessage {}

  /**
   * A node was removed from the cluster.
   *
   * @param selfLeaving whether the event only means that this node is leaving
   */
  record MemberLeft(Address node, boolean selfLeaving) implements NodeMessage {}

  /** The description of the run. */
  record Described(RunDescription run, ActorRef<ServerMessage> server) implements NodeMessage {}

  /** The server did not answer in time. */
  record NoAnswer(String why) implements NodeMessage {}

  /** Data, device and channel are open. */
  record Opened(RunDescription run, NodeResources parts) implements NodeMessage {}

  /** Data, device or channel could not be opened. */
  record CannotOpen(Throwable cause) implements NodeMessage {}

  /** A worker has learned that the run is over, or the coordinator has announced it. */
  record RunOver(String reason) implements NodeMessage {}

  /** A node has become a full member. */
  record MemberUp() implements NodeMessage {}

  /** The connections to the run have broken. */
  record ContactLost(String why) implements NodeMessage {}

  /** The join timeout has expired. */
  record TimedOut() implements NodeMessage {}

  /** Submit the rounds in progress, then stop. */
  record Leave() implements NodeMessage {}

  /** The timeout for leaving has expired. */
  record LeaveNow() implements NodeMessage {}
}
