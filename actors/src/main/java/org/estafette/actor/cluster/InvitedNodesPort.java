package org.estafette.actor.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.estafette.training.config.section.ClusterSection;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.invitation.Invitations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port for nodes that were invited to one run. Its number, certificate and invitations come
 * from the run's folder, so a server that takes over opens the same port.
 */
final class InvitedNodesPort {
  private static final Logger LOG = LoggerFactory.getLogger(InvitedNodesPort.class);

  private final GatewayRun run;
  private final GatewayPorts ports;
  private final CompletableFuture<Integer> bound = new CompletableFuture<>();

  // Guarded by this object.
  private @Nullable Invitations invitations;
  private @Nullable Invitation forMembers;

  InvitedNodesPort(GatewayRun run, GatewayPorts ports) {
    this.run = run;
    this.ports = ports;
  }

  /** Opens the port, and keeps the addresses in the run's invitation current until the run ends. */
  void serve(Path folder) {
    try {
      Invitations stored = Invitations.open(Invitations.folderOf(folder));
      ports.whenFree(
          "invited nodes",
          stored.port(),
          () -> open(stored, run.config().network().gateway().bindHost(), stored.port()));
      try (AddressWatch addresses =
          ports.watch(stored, InvitationFile.in(folder), bound.getNow(0))) {
        ports.repeat(addresses::check);
      }
    } catch (IOException | RuntimeException | InterruptedException e) {
      LOG.error("the gateway cannot be opened", e);
      bound.completeExceptionally(e);
      run.note("invited nodes cannot join: " + e.getMessage());
    }
  }

  private synchronized void open(Invitations admitted, String host, int number) {
    OptionalInt port =
        ports.listen(
            admitted,
            host,
            number,
            ports.directCalls().forCallers(admitted::grantsMembership),
            () -> {});
    if (port.isPresent()) {
      RevokedMembers.remove(
          run.system(),
          run.config().network().gateway().machinesDirect() ? ports::admits : admitted::valid);
      invitations = admitted;
      bound.complete(port.getAsInt());
    }
  }

  /**
   * An invitation for members whose tensors do not arrive. A run without a gateway opens one for
   * them, at the cluster's address. It may block for seconds.
   *
   * @throws IOException if the run's gateway is not open
   */
  synchronized Invitation openOnDemand() throws IOException {
    if (invitations == null && !run.config().network().gateway().enabled()) {
      ClusterSection cluster = run.config().network().cluster();
      String host = cluster.bindHost().isEmpty() ? cluster.host() : cluster.bindHost();
      open(Invitations.inMemory(), host, run.config().network().gateway().port().orElse(0));
    }
    if (invitations == null) {
      throw notOpen();
    }
    if (forMembers == null) {
      GatewayAddress address =
          GatewayAddress.of(run.config().network().cluster().host(), bound.resultNow());
      forMembers = invitations.issue(List.of(address), null, "members without UDP");
    }
    return forMembers;
  }

  static IOException notOpen() {
    return new IOException("the coordinator's gateway is not open");
  }

  CompletableFuture<Integer> bound() {
    return bound.copy();
  }
}
