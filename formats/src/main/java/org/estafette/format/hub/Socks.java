package org.estafette.format.hub;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Connects through a SOCKS proxy. The schemes mean what they mean to curl: with socks5h and socks4a
 * the proxy looks names up, and socks is socks4. Java's own client takes passwords only from a
 * global authenticator.
 */
final class Socks {
  static final Set<String> SCHEMES = Set.of("socks", "socks4", "socks4a", "socks5", "socks5h");
  static final int DEFAULT_PORT = 1080;

  private static final int CONNECT = 1;
  private static final int NO_LOGIN = 0;
  private static final int PASSWORD = 2;
  private static final int IPV4 = 1;
  private static final int NAME = 3;
  private static final int IPV6 = 4;
  private static final int GRANTED_4 = 90;
  private static final int REJECTED_4 = 91;

  /** Why there is no connection. */
  enum Problem {
    NO_PROXY("the SOCKS proxy cannot be reached; start it, or unset its variable"),
    NOT_SOCKS("the proxy does not speak this version of SOCKS; check its scheme and port"),
    LOGIN("the SOCKS proxy refuses the credentials (expected socks5://user:password@host:port)"),
    UNKNOWN_HOST("unknown host; with socks5h:// the proxy looks it up"),
    NO_TARGET("the SOCKS proxy gets no connection to it");

    final String text;

    Problem(String text) {
      this.text = text;
    }
  }

  static final class Failure extends IOException {
    private static final long serialVersionUID = 1L;

    final Problem problem;

    Failure(Problem problem) {
      super(problem.text);
      this.problem = problem;
    }
  }

  private final URI proxy;
  private final Socket socket;
  private final DataInputStream in;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private Socks(URI proxy, Socket socket) throws IOException {
    this.proxy = proxy;
    this.socket = socket;
    this.in = new DataInputStream(socket.getInputStream());
  }

  /**
   * @param host a name, or an address as in a URI
   * @param timeout in milliseconds, for each answer
   */
  static Socket connect(URI proxy, String host, int port, int timeout) throws IOException {
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      socket.connect(new InetSocketAddress(proxy.getHost(), Proxies.port(proxy)), timeout);
      socket.setSoTimeout(timeout);
      Socks socks = new Socks(proxy, socket);
      if (proxy.getScheme().startsWith("socks5")) {
        socks.version5(host, port);
      } else {
        socks.version4(host, port);
      }
      socket.setSoTimeout(0);
      return socket;
    } catch (IOException e) {
      boolean connected = socket.isConnected();
      socket.close();
      throw switch (e) {
        case Failure known -> known;
        case IOException _ when !connected -> new Failure(Problem.NO_PROXY);
        case UnknownHostException _ -> new Failure(Problem.UNKNOWN_HOST);
        case SocketTimeoutException _ -> new Failure(Problem.NO_TARGET);
        default -> new Failure(Problem.NOT_SOCKS);
      };
    }
  }

  /** RFC 1928 and 1929. */
  private void version5(String host, int port) throws IOException {
    String[] login = Proxies.login(proxy);
    InetAddress address = address(host, false);
    if (login == null) {
      put(5, 1, NO_LOGIN);
    } else {
      put(5, 2, NO_LOGIN, PASSWORD);
    }
    require(exchange() == 5, Problem.NOT_SOCKS);
    int method = in.readUnsignedByte();
    if (method == PASSWORD && login != null) {
      put(1);
      putCounted(login[0], Problem.LOGIN);
      putCounted(login[1], Problem.LOGIN);
      exchange();
      require(in.readUnsignedByte() == 0, Problem.LOGIN);
    } else {
      require(method == NO_LOGIN, Problem.LOGIN);
    }
    put(5, CONNECT, 0, address == null ? NAME : address instanceof Inet4Address ? IPV4 : IPV6);
    if (address == null) {
      putCounted(host, Problem.UNKNOWN_HOST);
    } else {
      out.writeBytes(address.getAddress());
    }
    put(port >> Byte.SIZE, port);
    require(exchange() == 5, Problem.NOT_SOCKS);
    require(in.readUnsignedByte() == 0, Problem.NO_TARGET);
    in.skipNBytes(1);
    int kind = in.readUnsignedByte();
    int bound = kind == NAME ? in.readUnsignedByte() : kind == IPV4 ? 4 : 16;
    in.skipNBytes(bound + Short.BYTES);
  }

  private void version4(String host, int port) throws IOException {
    String[] login = Proxies.login(proxy);
    InetAddress address = address(host, true);
    put(4, CONNECT, port >> Byte.SIZE, port);
    out.writeBytes(address == null ? new byte[] {0, 0, 0, 1} : address.getAddress());
    out.writeBytes(((login == null ? "" : login[0]) + '\0').getBytes(UTF_8));
    if (address == null) {
      out.writeBytes((host + '\0').getBytes(UTF_8));
    }
    require(exchange() == 0, Problem.NOT_SOCKS);
    int status = in.readUnsignedByte();
    require(status == GRANTED_4, status == REJECTED_4 ? Problem.NO_TARGET : Problem.LOGIN);
    in.skipNBytes(6);
  }

  /** Null if the proxy is to look the name up. */
  private @Nullable InetAddress address(String host, boolean onlyIpv4) throws IOException {
    if (proxy.getScheme().matches("socks5h|socks4a") && AddressRange.parse(host) == null) {
      return null;
    }
    return Stream.of(InetAddress.getAllByName(host))
        .filter(address -> !onlyIpv4 || address instanceof Inet4Address)
        .findFirst()
        .orElseThrow(() -> new Failure(Problem.UNKNOWN_HOST));
  }

  private void put(int... bytes) {
    for (int b : bytes) {
      out.write(b);
    }
  }

  private void putCounted(String text, Problem tooLong) throws Failure {
    byte[] bytes = text.getBytes(UTF_8);
    require(bytes.length < 256, tooLong);
    put(bytes.length);
    out.writeBytes(bytes);
  }

  /** Sends what was put, and returns the first byte of the answer. */
  private int exchange() throws IOException {
    out.writeTo(socket.getOutputStream());
    out.reset();
    return in.readUnsignedByte();
  }

  private static void require(boolean condition, Problem otherwise) throws Failure {
    if (!condition) {
      throw new Failure(otherwise);
    }
  }
}
