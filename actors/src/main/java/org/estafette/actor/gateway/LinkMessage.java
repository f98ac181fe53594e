package org.estafette.actor.gateway;

import java.util.List;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.actor.protocol.HostOffer;
import org.estafette.actor.protocol.HostPurpose;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.WorkerMessage;

/** The control messages that only a guest and the gateway exchange. */
sealed interface LinkMessage {
  sealed interface FromGuest extends LinkMessage {}

  sealed interface FromGateway extends LinkMessage {}

  /** Its receiver closes the link. */
  interface Last {}

  /**
   * Opens the socket for control messages.
   *
   * @param node the guest's key; see {@link GuestSession#givesWayTo}
   * @param instance random, and the same for all links of one guest
   */
  record Hello(long run, String node, long instance) implements FromGuest {}

  /** Answers {@link Hello}; the guest is to open its second socket with this ticket. */
  record Welcome(String ticket) implements FromGateway {}

  /** Opens the socket for tensors. */
  record Attach(String ticket) implements FromGuest {}

  /**
   * The gateway ends the link.
   *
   * @param permanent whether dialing again cannot help
   */
  record Refused(String reason, boolean permanent) implements FromGateway, Last {}

  /** {@code ServerMessage.Register} without the addresses, which the gateway supplies. */
  record Enrol(String key, boolean wantsModel, NodeFacts facts) implements FromGuest {}

  /** {@link HostMessage.RegisterHost} without the addresses, which the gateway supplies. */
  record EnrolHost(String key, HostPurpose purpose, NodeFacts facts, HostOffer offer, int number)
      implements FromGuest {}

  /** The actor of a worker or of a host has stopped. */
  record WorkerEnded() implements FromGuest {}

  /** A pull for the worker in that slot. */
  record ToNeighbour(int slot, WorkerMessage.NeighbourPull pull) implements FromGuest {}

  /** {@link WorkerMessage.LiveWorkers} without the addresses. */
  record Peers(long generation, List<Peer> live) implements FromGateway {}

  record Peer(int slot, int incarnation) {}

  /** The machines whose gateways take over if this one dies. */
  record Standbys(List<String> hosts) implements FromGateway {}

  /** The run has ended; also for a guest that has no workers yet. */
  record Ended(String reason) implements FromGateway, Last {}

  record Leaving() implements FromGuest, Last {}
}
