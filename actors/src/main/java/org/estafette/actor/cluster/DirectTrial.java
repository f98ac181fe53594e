package org.estafette.actor.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LocalAddress;
import org.estafette.actor.https.Dialer;
import org.estafette.channel.ChannelException;
import org.estafette.channel.Endpoint;
import org.estafette.channel.PacketProbe;
import org.estafette.channel.ProbeResponder;
import org.estafette.training.config.RunConfig;
import org.estafette.training.invitation.NodeKeys;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an invited node can be a member: TCP and UDP must work in both directions. The
 * first check that fails ends it, so a firewall costs at most one wait.
 */
final class DirectTrial {
  private static final SecureRandom RANDOM = new SecureRandom();

  private DirectTrial() {}

  sealed interface Outcome {}

  /**
   * The node can be a member.
   *
   * @param host its address there
   * @param keys the folder of its keys; null if its user has named one
   * @param issued the keys if they have come from the gateway; the caller must close them
   */
  record Member(HostPort cluster, String host, @Nullable Path keys, @Nullable NodeKeys issued)
      implements Outcome {}

  /**
   * It cannot.
   *
   * @param reason continues a sentence after "because"
   * @param unanswered whether a check got no answer, which a later one may get
   */
  record Guest(String reason, boolean unanswered) implements Outcome {
    Guest {
      reason = PlainText.line(reason, PlainText.REASON);
    }

    Guest(String reason) {
      this(reason, false);
    }
  }

  /**
   * Blocks.
   *
   * @param own this node's local configuration
   * @throws IOException if the gateway does not answer, or does not admit this node
   */
  static Outcome run(Dialer gateway, WorkerRole.Plan plan, RunConfig own) throws IOException {
    DirectCalls.Offer offer =
        DirectCalls.read(gateway.call(DirectCalls.OFFER, new byte[0]), DirectCalls.Offer.class);
    if (offer.refusal() != null) {
      return new Guest(offer.refusal());
    }
    HostPort cluster = HostPort.parse(String.valueOf(offer.cluster())).orElse(null);
    if (cluster == null || offer.udp() == null) {
      return new Guest("the run's cluster has no address that this machine can use");
    }
    boolean lacksKeys = own.network().security().keys().isEmpty();
    Path found = null;
    if (lacksKeys && !offer.granted()) {
      try {
        found = KeySearch.ofOwner(cluster, plan.access().route()).orElse(null);
      } catch (IOException e) {
        return new Guest("the cluster's TCP port " + cluster + " does not answer", true);
      }
      if (found == null) {
        return new Guest(DirectCalls.NOT_GRANTED);
      }
    }
    String host;
    InetAddress seen;
    try {
      seen = InetAddress.ofLiteral(String.valueOf(offer.seen()).replaceFirst("%.*", ""));
      host =
          plan.access().host().equals("auto")
              ? LocalAddress.towards(cluster)
              : plan.access().host();
      InetAddress address = InetAddress.getByName(host);
      boolean sameMachine =
          seen.isLoopbackAddress() && address.equals(InetAddress.getByName(cluster.host()));
      if (!address.equals(seen) && !sameMachine) {
        return new Guest(
            "this machine is behind a router or proxy (it is seen as "
                + seen.getHostAddress()
                + ")");
      }
    } catch (JoinException | IOException | IllegalArgumentException e) {
      return new Guest("this machine has no route to the cluster at " + cluster);
    }
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(cluster.host(), cluster.port()),
          (int) DirectCalls.CONNECT_PATIENCE.toMillis());
    } catch (IOException e) {
      return new Guest("the cluster's TCP port " + cluster + " cannot be reached", true);
    }
    if (!PacketProbe.of(Endpoint.resolve(offer.udp()), offer.run(), DirectCalls.PATIENCE)
        .reaches()) {
      return new Guest(PacketSize.unanswered(offer.udp()).note(), true);
    }
    DirectCalls.Verdict verdict =
        dialBack(gateway, offer.run(), seen, plan.access(), own, lacksKeys && found == null);
    if (verdict.refusal() != null) {
      return new Guest(verdict.refusal(), DirectCalls.isUnanswered(verdict.refusal()));
    }
    try {
      NodeKeys issued = verdict.keys() == null ? null : NodeKeys.unpack(verdict.keys());
      return new Member(cluster, host, issued == null ? found : issued.folder(), issued);
    } catch (IOException e) {
      return new Guest(String.valueOf(e.getMessage()));
    }
  }

  /** Listens at the ports that the member would use, and has the gateway try them. */
  private static DirectCalls.Verdict dialBack(
      Dialer gateway,
      long run,
      InetAddress seen,
      WorkerRole.Plan.Access access,
      RunConfig own,
      boolean needsKeys)
      throws IOException {
    int port = access.port();
    String bind =
        own.network().cluster().bindHost().isEmpty()
            ? seen.getHostAddress()
            : own.network().cluster().bindHost();
    byte[] token = new byte[16];
    RANDOM.nextBytes(token);
    try (ServerSocket tcp = new ServerSocket();
        ProbeResponder udp = ProbeResponder.open(bind, own.network().channel().port(), run)) {
      InetSocketAddress at =
          new InetSocketAddress(bind, own.network().cluster().bindPort().orElse(port));
      try {
        tcp.bind(at);
      } catch (IOException e) {
        return cannotListen("TCP port " + at.getPort() + ": " + e.getMessage());
      }
      Thread.startVirtualThread(() -> prove(tcp, DirectCalls.proof(token)));
      String advertised = own.network().channel().advertise();
      DirectCalls.Join request =
          new DirectCalls.Join(
              port == 0 ? tcp.getLocalPort() : port,
              advertised.isEmpty() ? udp.port() : Endpoint.resolve(advertised).getPort(),
              token,
              needsKeys,
              access.route().mode() == RouteRequest.Mode.AUTO);
      return DirectCalls.read(
          gateway.call(DirectCalls.JOIN, DirectCalls.write(request)), DirectCalls.Verdict.class);
    } catch (ChannelException e) {
      return cannotListen(String.valueOf(e.getMessage()));
    }
  }

  private static DirectCalls.Verdict cannotListen(String why) {
    return new DirectCalls.Verdict("this node cannot listen: " + why, null);
  }

  private static void prove(ServerSocket listener, byte[] proof) {
    while (!listener.isClosed()) {
      try (Socket socket = listener.accept()) {
        socket.getOutputStream().write(proof);
      } catch (IOException e) {
        return; // The trial is over, or the gateway reports it.
      }
    }
  }
}
