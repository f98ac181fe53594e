package org.estafette.actor.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.estafette.actor.https.Caller;
import org.estafette.actor.https.Services;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.channel.Endpoint;
import org.estafette.channel.PacketProbe;
import org.estafette.platform.Platform;
import org.estafette.platform.Sha256;
import org.estafette.training.config.RunConfig;
import org.estafette.training.invitation.MachineAddresses;
import org.estafette.training.invitation.NodeKeys;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's calls with which an invited node finds out whether it can be a member, and gets its
 * keys; {@link DirectTrial} makes them. The gateway only ever dials the caller's own address.
 */
final class DirectCalls {
  static final String OFFER = "direct-offer";
  static final String JOIN = "direct-join";

  /**
   * How long a TCP connection may take, which the kernel accepts. Private networks answer sooner,
   * and a firewall never does.
   */
  static final Duration CONNECT_PATIENCE = Duration.ofMillis(800);

  /** How long the process behind an open port may take to answer, which can be busy or starting. */
  static final Duration PATIENCE = Duration.ofSeconds(3);

  private static final String NO_TCP = "the coordinator cannot reach this machine";
  private static final String NO_UDP = "UDP packets from the coordinator do not reach this machine";

  /** Why a node that has neither keys nor the right to get them is a guest. */
  static final String NOT_GRANTED =
      "its invitation is for guests (one that is made with --members lets your own machines be"
          + " members)";

  private static final JsonMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private final RunConfig config;
  private final RunDescription run;
  private final MemberLimit limit;

  /**
   * The answer to {@link #OFFER}. With a refusal it says nothing about the cluster.
   *
   * @param seen the caller's address
   * @param cluster {@code host:port} for control messages
   * @param udp {@code host:port} for tensors
   * @param granted whether the caller would get keys; otherwise it must have its own
   */
  record Offer(
      String seen,
      @Nullable String refusal,
      @Nullable String cluster,
      @Nullable String udp,
      long run,
      boolean granted) {}

  /**
   * The request of {@link #JOIN}.
   *
   * @param tcp a port of the caller that sends the {@link #proof} of the token
   * @param udp a port of the caller that answers probes
   * @param keys whether the caller needs keys
   * @param mayBeGuest whether the {@link MemberLimit} applies to it
   */
  record Join(int tcp, int udp, byte[] token, boolean keys, boolean mayBeGuest) {}

  /**
   * The answer to {@link #JOIN}.
   *
   * @param keys for {@link NodeKeys#unpack}; null if the caller needs none
   */
  record Verdict(@Nullable String refusal, byte @Nullable [] keys) {}

  DirectCalls(RunConfig config, RunDescription run, LongSupplier members) {
    this.limit =
        new MemberLimit(
            config, Platform.current().machine().processors(), members, System::nanoTime);
    this.config = config;
    this.run = run;
  }

  /**
   * The calls by name.
   *
   * @param granted whether the invitation or the paired machine with an id may get keys
   */
  Map<String, Services.Call> forCallers(Predicate<String> granted) {
    return Map.of(
        OFFER,
        (caller, request) -> write(offer(caller, granted.test(caller.invitation()))),
        JOIN,
        (caller, request) ->
            write(join(caller, read(request, Join.class), granted.test(caller.invitation()))));
  }

  /** Answers {@link #OFFER} for paired machines, which so never get a key of the cluster. */
  static byte[] onlyGuests(Caller caller, byte[] request) throws IOException {
    String why =
        "the run keeps paired machines as guests (it needs --set gateway.machines-direct=true)";
    return write(new Offer(caller.address().getHostAddress(), why, null, null, 0, false));
  }

  private Offer offer(Caller caller, boolean granted) {
    String seen = caller.address().getHostAddress();
    String refusal = refusal(caller.address());
    return refusal != null
        ? new Offer(seen, refusal, null, null, 0, false)
        : new Offer(seen, null, run.address(), run.server().udp(), run.run(), granted);
  }

  private @Nullable String refusal(InetAddress caller) {
    InetAddress own = Endpoint.resolve(run.address()).getAddress();
    String setting =
        switch (config.network().gateway().direct()) {
          case NEVER -> "the run has gateway.direct = never";
          case PRIVATE ->
              MachineAddresses.isPrivate(caller) && own != null && MachineAddresses.isPrivate(own)
                  ? null
                  : "the network is not private (gateway.direct = always admits members there too)";
          case ALWAYS -> null;
        };
    return setting == null && own != null && own.isLoopbackAddress() && !caller.isLoopbackAddress()
        ? "the run's cluster is not open to other machines"
        : setting;
  }

  private Verdict join(Caller caller, Join m, boolean granted) throws IOException {
    if (m.token() == null || !isPort(m.tcp()) || !isPort(m.udp())) {
      throw new IOException("the request lacks its token or a port");
    }
    String refusal = m.keys() && !granted ? NOT_GRANTED : refusal(caller.address());
    if (refusal == null) {
      refusal = dialBack(caller.address(), m);
    }
    // A guest that only claims to have keys must not use up the places of members.
    if (refusal == null && m.mayBeGuest() && granted) {
      refusal = limit.admit();
    }
    if (refusal != null || !m.keys()) {
      return new Verdict(refusal, null);
    }
    try {
      return new Verdict(null, NodeKeys.issue(config.network().security(), caller.invitation()));
    } catch (IOException e) {
      return new Verdict(String.valueOf(e.getMessage()), null);
    }
  }

  private static boolean isPort(int port) {
    return port >= 1 && port <= 0xFFFF;
  }

  /**
   * Behind a proxy the address is the proxy's. So nothing is sent there before the caller has
   * proved that the port is its own, and all failures look the same.
   */
  private @Nullable String dialBack(InetAddress caller, Join m) {
    byte[] expected = proof(m.token());
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(caller, m.tcp()), (int) CONNECT_PATIENCE.toMillis());
      socket.setSoTimeout((int) PATIENCE.toMillis());
      byte[] answer = new byte[expected.length];
      // One read, so that a slow sender cannot hold this thread.
      if (socket.getInputStream().read(answer) != answer.length
          || !MessageDigest.isEqual(expected, answer)) {
        return NO_TCP;
      }
    } catch (IOException e) {
      return NO_TCP;
    }
    return PacketProbe.of(new InetSocketAddress(caller, m.udp()), run.run(), PATIENCE).reaches()
        ? null
        : NO_UDP;
  }

  /** Whether the refusal of a {@link Verdict} says that the caller has not answered. */
  static boolean isUnanswered(String refusal) {
    return refusal.equals(NO_TCP) || refusal.equals(NO_UDP);
  }

  /** A digest, so that a caller cannot name what another program sends first. */
  static byte[] proof(byte[] token) {
    return Sha256.of(token);
  }

  static byte[] write(Object message) throws IOException {
    return JSON.writeValueAsBytes(message);
  }

  static <T> T read(byte[] bytes, Class<T> type) throws IOException {
    T message;
    try {
      message = JSON.readValue(bytes, type);
    } catch (IOException e) {
      message = null; // The cause may quote keys.
    }
    if (message == null) {
      throw new IOException("unreadable message (expected " + type.getSimpleName() + " as JSON)");
    }
    return message;
  }
}
