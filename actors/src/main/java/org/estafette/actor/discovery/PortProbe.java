package org.estafette.actor.discovery;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Quick checks of TCP ports. {@link AddressProbe} takes longer, and explains what it finds. */
public final class PortProbe {
  /** Short, because a lost request is repeated ever more slowly, and a new one is not. */
  private static final int TIMEOUT_MILLIS = 1500;

  private PortProbe() {}

  /** Whether something accepts connections there. It blocks for a second or two. */
  public static boolean accepts(HostPort at) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(at.host(), at.port()), TIMEOUT_MILLIS);
      // TCP can connect a local port on which nobody listens to itself.
      return !socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress());
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether that host answers, and says that nothing listens there. */
  public static boolean refuses(HostPort at) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(at.host(), at.port()), TIMEOUT_MILLIS);
      return false;
    } catch (IOException e) {
      return e instanceof ConnectException && String.valueOf(e.getMessage()).contains("refused");
    }
  }

  /** Whether this process could listen there. */
  public static boolean isFree(HostPort at) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(at.host(), at.port()));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
