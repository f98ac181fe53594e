package org.estafette.actor.discovery;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Objects;
import org.estafette.actor.discovery.ProbeResult.Kind;
import org.estafette.platform.Platform;

/**
 * Checks an address from outside the cluster: whether the name resolves, something listens there,
 * and it is a node.
 *
 * @param host address of this node as advertised to others
 * @param tls whether this node uses TLS
 * @param timeout for a connection, and a quarter of it for each answer [ms]
 */
public record AddressProbe(String host, boolean tls, int timeout) {
  /** Checks one address. Blocks for at most a few times the timeout. */
  public ProbeResult probe(HostPort target) {
    InetAddress[] addresses;
    try {
      addresses = InetAddress.getAllByName(target.host());
    } catch (UnknownHostException e) {
      return new ProbeResult(
          Kind.UNRESOLVED,
          "the name " + target.host() + " does not resolve",
          "a name that this machine can resolve",
          "check `getent hosts " + target.host() + "`, or join by IP address");
    }
    ProbeResult last = null;
    for (InetAddress address : addresses) {
      ProbeResult finding = connect(target, address);
      if (finding.isOk()) {
        return finding;
      }
      last = last == null || last.kind() == Kind.NO_ROUTE ? finding : last;
    }
    return Objects.requireNonNull(last);
  }

  private ProbeResult connect(HostPort target, InetAddress address) {
    String at =
        target.host().equals(address.getHostAddress())
            ? target.toString()
            : target + " (" + address.getHostAddress() + ")";
    InetSocketAddress socket = new InetSocketAddress(address, target.port());
    try {
      ArteryDetector.Protocol protocol = ArteryDetector.detect(socket, timeout);
      return classify(protocol, at, address);
    } catch (SocketTimeoutException e) {
      return new ProbeResult(
          Kind.SILENT,
          at + " does not answer within " + timeout + " ms",
          "a TCP connection",
          "a firewall in between drops packets, or the machine is off: open TCP port "
              + target.port()
              + " there, or check the address");
    } catch (NoRouteToHostException e) {
      return noRoute(at, e);
    } catch (ConnectException e) {
      if (String.valueOf(e.getMessage()).contains("unreachable")) {
        return noRoute(at, e);
      }
      return new ProbeResult(
          Kind.REFUSED,
          at + " refuses the connection: nothing listens there",
          "a node's port for control messages",
          "is `estafette train` running there, with --port "
              + target.port()
              + (LocalAddress.isOwn(address)
                  ? "?"
                  : "? By default it listens on 127.0.0.1, which is unreachable from here: start it"
                      + " with --host ADDRESS, using that machine's address"));
    } catch (IOException e) {
      return noRoute(at, e);
    }
  }

  private static ProbeResult noRoute(String at, IOException e) {
    return new ProbeResult(
        Kind.NO_ROUTE,
        "no route from this machine to " + at + " (" + e.getMessage() + ")",
        "a network that connects both",
        "check `ip route get` for that address" + Platform.current().network().noRouteAdvice());
  }

  private ProbeResult classify(ArteryDetector.Protocol protocol, String at, InetAddress address) {
    return switch (protocol) {
      case PLAIN, TLS -> {
        boolean theirs = protocol == ArteryDetector.Protocol.TLS;
        if (theirs && !tls) {
          yield ProbeResult.closed(at);
        }
        if (!theirs && tls) {
          yield new ProbeResult(
              Kind.TLS_HERE,
              at + " is an open cluster, without keys",
              "one that is closed to strangers",
              "to join it all the same, give this node --open and no --keys");
        }
        yield checkOwnAddress(at, address);
      }
      case UNKNOWN ->
          new ProbeResult(
              Kind.NO_ANSWER,
              at + " accepts connections, but has not answered yet",
              "a node's port for control messages",
              "the node there may be busy or paused; otherwise check the port");
      case OTHER ->
          new ProbeResult(
              Kind.NOT_A_NODE,
              at + " answers, but it is not an Estafette node",
              "the port for control messages",
              "use the address that `estafette train` prints after \"join\"; its HTTP port (8558)"
                  + " and its tensor port will not work");
    };
  }

  private ProbeResult checkOwnAddress(String at, InetAddress address) {
    boolean hereLoopback =
        host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
    if (hereLoopback && !LocalAddress.isOwn(address)) {
      return new ProbeResult(
          Kind.LOOPBACK_HERE,
          "this node advertises " + host + ", a loopback address that " + at + " cannot reach",
          "an address of this machine that others can reach",
          "omit --host, or give such an address");
    }
    return ProbeResult.ok(at + " is a node's port");
  }
}
