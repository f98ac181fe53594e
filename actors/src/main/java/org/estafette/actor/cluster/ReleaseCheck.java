package org.estafette.actor.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.https.Caller;
import org.estafette.actor.https.Services;
import org.estafette.actor.protocol.ProtocolVersions;
import org.estafette.training.config.RunConfig;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.invitation.Issued;
import org.estafette.training.record.PlainText;

/**
 * Describes the run to a guest, and tells the coordinator's user if one of the two must be
 * upgraded. A guest that finds the releases unfit leaves without a word.
 */
final class ReleaseCheck implements Services.Call {
  private static final String UPGRADE = "; upgrade Estafette on ";

  private final Gateway gateway;
  private final Invitations admitted;
  private final boolean paired;
  private final boolean trainsRows;
  private final ProtocolVersions own;
  private final Consumer<String> notes;
  private final Set<String> told = ConcurrentHashMap.newKeySet();

  /**
   * @param paired whether the callers are paired machines
   */
  ReleaseCheck(
      Gateway gateway,
      Invitations admitted,
      boolean paired,
      RunConfig config,
      ProtocolVersions own,
      Consumer<String> notes) {
    this.gateway = gateway;
    this.admitted = admitted;
    this.paired = paired;
    this.trainsRows = !config.model().loraTokens().orElse(List.of()).isEmpty();
    this.own = own;
    this.notes = notes;
  }

  @Override
  public byte[] answer(Caller caller, byte[] request) throws IOException {
    ProtocolVersions node = Gateway.versionsIn(request).orElse(null);
    if (node == null && paired) {
      tell(
          caller,
          "has an earlier release, which keeps no secret of its own and may lack what this run"
              + " needs"
              + UPGRADE
              + "that machine");
    } else if (node != null && !node.refusal(own).isEmpty()) {
      tell(
          caller,
          "cannot join with its release "
              + PlainText.line(node.release(), PlainText.NAME)
              + UPGRADE
              + (node.isOlderThan(own) ? "that machine" : "this machine"));
    }
    return gateway.describe();
  }

  /**
   * Guards a node's first call, because an earlier release shows a refusal only there. It would
   * ignore the key for rows of tokens, and fail later with words about shapes.
   */
  Services.Call before(Services.Call offer) {
    return (caller, request) -> {
      if (request.length == 0 && trainsRows) {
        tell(
            caller,
            "cannot join, as its release cannot train token embeddings with LoRA"
                + UPGRADE
                + "that machine");
        throw new IOException(
            "this run trains token embeddings with LoRA, which this release cannot"
                + UPGRADE
                + "this node");
      }
      return offer.answer(caller, request);
    };
  }

  /** Once for each invitation, as a node asks again and again. */
  private void tell(Caller caller, String what) {
    if (told.add(caller.invitation())) {
      String who =
          admitted.all().stream()
              .filter(one -> one.id().equals(caller.invitation()) && one.isMachine())
              .map(Issued::label)
              .findFirst()
              .orElse("a node at " + caller.address().getHostAddress());
      notes.accept(who + " " + what);
    }
  }
}
