package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.typed.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.config.ClusterSection;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.actor.files.FileSource;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.https.HttpsPort;
import org.estafette.actor.https.PortLimits;
import org.estafette.actor.https.Services;
import org.estafette.actor.invitation.GatewayAddress;
import org.estafette.actor.invitation.Invitation;
import org.estafette.actor.invitation.Invitations;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.record.Metric;
import org.estafette.actor.server.RunResult;
import org.estafette.actor.transport.TensorPort;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of offering the run to invited nodes, at the node that has the run's actor. The port,
 * the certificate and the invitations come from the run's folder, so a server that takes over opens
 * the same gateway.
 */
final class GatewayRole extends Role {
  private static final Duration BIND_INTERVAL = Duration.ofMillis(500);
  private static final Duration STANDBY_INTERVAL = Duration.ofSeconds(2);
  private static final Logger LOG = LoggerFactory.getLogger(GatewayRole.class);

  private final RunConfig config;
  private final TensorPort tensors;
  private final Hosts hosts;
  private final FileSource files;
  private final CompletableFuture<RunResult> result;
  private final CompletableFuture<Serving> serving = new CompletableFuture<>();
  private final CompletableFuture<ActorRef<ServerMessage>> server = new CompletableFuture<>();
  private final CompletableFuture<Integer> bound = new CompletableFuture<>();

  // Guarded by this role.
  private @Nullable Invitations invitations;
  private @Nullable Invitation forMembers;
  private @Nullable Gateway gateway;
  private @Nullable HttpsPort port;
  private boolean closed;

  private record Serving(ActorSystem<?> system, RunDescription run) {}

  /**
   * @param result of the run; it fails if the gateway cannot be opened
   */
  GatewayRole(
      RunConfig config,
      TensorPort tensors,
      Hosts hosts,
      FileSource files,
      CompletableFuture<RunResult> result) {
    this.config = config;
    this.tensors = tensors;
    this.hosts = hosts;
    this.files = files;
    this.result = result;
  }

  @Override
  List<String> clusterRoles() {
    return List.of();
  }

  /**
   * The run's actor starts at this node: opens the gateway in the background, if the run has one.
   *
   * @param folder the run's
   */
  void serve(ActorContext<?> guardian, RunDescription run, Path folder, EventLog log) {
    ActorRef<Receptionist.Listing> finder = guardian.spawn(serverFinder(), "gateway");
    guardian.getSystem().receptionist().tell(Receptionist.subscribe(ServerMessage.KEY, finder));
    serving.complete(new Serving(guardian.getSystem(), run));
    if (config.network().gateway().enabled()) {
      Thread.ofPlatform().name("estafette-gateway").daemon().start(() -> openFor(folder, log));
    } else {
      // An earlier run with the same --keys may have certified nodes that were invited only to it.
      InvitedPeers.of(guardian.getSystem().classicSystem()).admitOnly(_ -> false);
    }
  }

  private Behavior<Receptionist.Listing> serverFinder() {
    return Behaviors.receiveMessage(listing -> {
      // After a failover, the previous server may still be listed.
      listing.getServiceInstances(ServerMessage.KEY).stream()
          .filter(actor -> actor.path().address().hasLocalScope())
          .forEach(server::complete);
      return server.isDone() ? Behaviors.stopped() : Behaviors.same();
    });
  }

  /** Waits for the port: a server that was replaced while it was frozen may still hold it. */
  private void openFor(Path folder, EventLog log) {
    try {
      Invitations stored = Invitations.open(Invitations.folderOf(folder));
      for (boolean reported = false; !result.isDone(); reported = true) {
        try {
          open(stored, config.network().gateway().bindHost(), stored.port());
          return;
        } catch (PortInUseException e) {
          if (!reported) {
            LOG.warn("the gateway waits for its port: {}", e.getMessage());
            log.event(
                Metric.RunKind.NOTE,
                "invited nodes cannot join while port " + stored.port() + " is in use");
          }
          Thread.sleep(BIND_INTERVAL);
        }
      }
    } catch (IOException | RuntimeException | InterruptedException e) {
      LOG.error("the gateway cannot be opened", e);
      bound.completeExceptionally(e);
      log.event(Metric.RunKind.NOTE, "invited nodes cannot join: " + e.getMessage());
    }
  }

  private synchronized void open(Invitations admitted, String host, int number) {
    if (closed) {
      return;
    }
    Serving here = serving.resultNow();
    Gateway guests =
        new Gateway(
            here.system(), here.run(), tensors, server, hosts::tell, admitted::valid, Gateway.TICK);
    Map<String, Services.Call> calls = new HashMap<>(DirectCalls.of(config, here.run()));
    calls.put(Gateway.DESCRIBE, (caller, request) -> guests.describe());
    Services services = new Services(calls, files, guests::accept);
    port = HttpsPort.start(here.system(), host, number, admitted, PortLimits.DEFAULT, services);
    gateway = guests;
    invitations = admitted;
    RevokedMembers.remove(here.system(), admitted::valid);
    bound.complete(port.port());
    here.system()
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO,
            STANDBY_INTERVAL,
            () -> guests.standbys(standbys(here.system())),
            here.system().executionContext());
  }

  /** The other machines at which a server may take over. */
  private List<String> standbys(ActorSystem<?> system) {
    String own = Cluster.get(system).selfMember().address().host().get();
    return NodeActorSystem.members(system)
        .filter(m -> m.hasRole(FailoverNotice.SERVER))
        .map(m -> m.address().host().get())
        .filter(host -> !host.equals(own))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * An invitation for members whose tensors do not arrive. A run without a gateway opens one for
   * them, at the cluster's address. It may block for seconds.
   *
   * @throws IOException if the run's gateway is not open
   */
  synchronized Invitation openOnDemand() throws IOException {
    if (invitations == null && !config.network().gateway().enabled() && serving.isDone()) {
      ClusterSection cluster = config.network().cluster();
      String host = cluster.bindHost().isEmpty() ? cluster.host() : cluster.bindHost();
      open(Invitations.inMemory(), host, config.network().gateway().port().orElse(0));
    }
    if (invitations == null || port == null) {
      throw new IOException("the coordinator's gateway is not open");
    }
    if (forMembers == null) {
      GatewayAddress address = GatewayAddress.of(config.network().cluster().host(), port.port());
      forMembers = invitations.issue(List.of(address), null, "members without UDP");
    }
    return forMembers;
  }

  /** Completed with the port when the gateway is open. */
  CompletableFuture<Integer> bound() {
    return bound.copy();
  }

  /** Guests that are connected. */
  synchronized int guests() {
    return gateway == null ? 0 : gateway.guests();
  }

  @Override
  synchronized void closing() {
    closed = true;
    if (gateway != null) {
      if (result.state() == CompletableFuture.State.SUCCESS) {
        gateway.end(result.resultNow().reason());
      } else {
        gateway.close();
      }
    }
    if (port != null) {
      port.close();
    }
  }
}
