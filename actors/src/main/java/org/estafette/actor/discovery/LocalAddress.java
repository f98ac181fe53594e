package org.estafette.actor.discovery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import org.estafette.notice.Texts;

public final class LocalAddress {
  private LocalAddress() {}

  /**
   * The local address from which this machine sends packets to another one. The other can answer
   * there unless addresses are translated in between. For a target on this machine it is the
   * loopback address.
   *
   * @throws JoinException if there is no route
   */
  public static String towards(HostPort other) {
    // Connecting a datagram socket looks up the route without sending anything.
    try (DatagramSocket socket = new DatagramSocket()) {
      InetAddress target = InetAddress.getByName(other.host());
      socket.connect(new InetSocketAddress(target, other.port()));
      InetAddress own = socket.getLocalAddress();
      if (own.isAnyLocalAddress()) {
        throw new SocketException("no route");
      }
      return own.getHostAddress();
    } catch (UnknownHostException e) {
      throw JoinException.temporary(
          "the name "
              + other.host()
              + " does not resolve, so this node's own address cannot be determined; set it with"
              + " --host ADDRESS");
    } catch (IOException | UncheckedIOException e) {
      throw JoinException.temporary(
          Texts.format(
              "no route from this machine to %s (%s); set this node's address with --host ADDRESS",
              other, e.getMessage()));
    }
  }

  public static boolean isOwn(String host) {
    try {
      return isOwn(InetAddress.getByName(host));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  static boolean isOwn(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false;
    }
  }
}
