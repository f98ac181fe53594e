package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/**
 * The role of offering the run to nodes outside the cluster. It starts the {@link InvitedNodesPort}
 * and the {@link PairedMachinesPort} when the run's actor starts at this node, and closes them with
 * the node.
 */
final class GatewayRole extends Role {
  private final CompletableFuture<InvitedNodesPort> invited = new CompletableFuture<>();

  // Guarded by this role.
  private @Nullable GatewayPorts ports;
  private boolean closed;

  @Override
  List<String> clusterRoles() {
    return List.of();
  }

  /** Opens the gateway in the background, if the run has one, when the run's actor starts here. */
  synchronized void serve(ActorContext<?> guardian, GatewayRun run, Path folder) {
    ActorRef<Receptionist.Listing> finder = guardian.spawn(serverFinder(run.server()), "gateway");
    guardian.getSystem().receptionist().tell(Receptionist.subscribe(ServerMessage.KEY, finder));
    ports = new GatewayPorts(run);
    if (closed) {
      ports.close();
    }
    InvitedNodesPort nodes = new InvitedNodesPort(run, ports);
    invited.complete(nodes);
    if (run.config().network().gateway().machines()) {
      PairedMachinesPort machines = new PairedMachinesPort(run, ports);
      Thread.ofPlatform().name("estafette-machines").daemon().start(machines::serve);
    }
    if (run.config().network().gateway().enabled()) {
      Thread.ofPlatform().name("estafette-gateway").daemon().start(() -> nodes.serve(folder));
    } else {
      // An earlier run with the same --keys may have certified nodes that were invited only to it.
      InvitedPeers.of(guardian.getSystem().classicSystem()).admitOnly(_ -> false);
    }
  }

  private static Behavior<Receptionist.Listing> serverFinder(
      CompletableFuture<ActorRef<ServerMessage>> server) {
    return Behaviors.receiveMessage(listing -> {
      // After a failover, the previous server may still be listed.
      listing.getServiceInstances(ServerMessage.KEY).stream()
          .filter(actor -> actor.path().address().hasLocalScope())
          .forEach(server::complete);
      return server.isDone() ? Behaviors.stopped() : Behaviors.same();
    });
  }

  /** See {@link InvitedNodesPort#openOnDemand}. */
  Invitation openOnDemand() throws IOException {
    if (!invited.isDone()) {
      throw InvitedNodesPort.notOpen();
    }
    return invited.resultNow().openOnDemand();
  }

  CompletableFuture<Integer> bound() {
    return invited.thenCompose(InvitedNodesPort::bound);
  }

  synchronized Set<String> guestNames() {
    return ports == null ? Set.of() : ports.guests();
  }

  int guests() {
    return guestNames().size();
  }

  @Override
  synchronized void closing() {
    closed = true;
    if (ports != null) {
      ports.close();
    }
  }
}
