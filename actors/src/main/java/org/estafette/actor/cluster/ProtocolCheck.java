package org.estafette.actor.cluster;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.https.Caller;
import org.estafette.actor.https.Services;
import org.estafette.actor.protocol.ProtocolVersion;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.invitation.Issued;

/**
 * Describes the run to an invited node, and tells the coordinator's user if one of the two must be
 * upgraded. A node of another protocol leaves without a word.
 */
final class ProtocolCheck implements Services.Call {
  private final Gateway gateway;
  private final Invitations admitted;
  private final Consumer<String> notes;
  private final Set<String> told = ConcurrentHashMap.newKeySet();

  ProtocolCheck(Gateway gateway, Invitations admitted, Consumer<String> notes) {
    this.gateway = gateway;
    this.admitted = admitted;
    this.notes = notes;
  }

  @Override
  public byte[] answer(Caller caller, byte[] request) throws IOException {
    ProtocolVersion node = Gateway.versionIn(request);
    // Once for each invitation, as a node asks again and again.
    if (!node.isCompatible() && told.add(caller.invitation())) {
      notes.accept(node.refusal(nameOf(caller)));
    }
    return gateway.describe();
  }

  private String nameOf(Caller caller) {
    return admitted.all().stream()
        .filter(one -> one.id().equals(caller.invitation()) && one.isMachine())
        .map(Issued::label)
        .findFirst()
        .orElse("the node at " + caller.address().getHostAddress());
  }
}
