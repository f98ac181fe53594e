package org.estafette.actor.cluster;

import akka.actor.AbstractExtensionId;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The peers of an actor system whose certificates name an invitation, as {@link ArteryTls} has seen
 * them. Thread-safe.
 */
final class InvitedPeers implements Extension {
  private static final Id ID = new Id();

  /** More than a cluster has members; those that left long ago are forgotten. */
  private static final int MAX_PEERS = 4096;

  private final LinkedHashMap<InetSocketAddress, String> invitations = new LinkedHashMap<>();
  private volatile Predicate<String> valid = _ -> true;

  private InvitedPeers() {}

  static InvitedPeers of(ActorSystem system) {
    return ID.get(system);
  }

  /** From here on, a handshake fails unless this accepts the id of the peer's invitation. */
  void admitOnly(Predicate<String> validInvitation) {
    valid = validInvitation;
  }

  /** The id of the invitation in the certificate of the peer that was dialled there last. */
  synchronized Optional<String> invitationAt(String host, int port) {
    return Optional.ofNullable(invitations.get(InetSocketAddress.createUnresolved(host, port)));
  }

  boolean admits(String invitation) {
    return valid.test(invitation);
  }

  /** Only a connection to a peer tells its address in the cluster; one from it has another port. */
  synchronized void dialled(String host, int port, Optional<String> invitation) {
    InetSocketAddress peer = InetSocketAddress.createUnresolved(host, port);
    invitations.remove(peer);
    invitation.ifPresent(id -> invitations.put(peer, id));
    if (invitations.size() > MAX_PEERS) {
      invitations.pollFirstEntry();
    }
  }

  private static final class Id extends AbstractExtensionId<InvitedPeers> {
    @Override
    public InvitedPeers createExtension(ExtendedActorSystem system) {
      return new InvitedPeers();
    }
  }
}
