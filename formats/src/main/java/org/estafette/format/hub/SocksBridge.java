package org.estafette.format.hub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.estafette.format.ModelFileException;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP proxy on the loopback interface that leads to a SOCKS proxy, which Java's HTTP client
 * cannot use itself. It lasts as long as the process, and serves only those who know its secret.
 */
final class SocksBridge {
  private static final Map<URI, SocksBridge> OPEN = new HashMap<>();

  /** The client passes on nothing of a failure but its status, so each problem has its own. */
  private static final int FIRST_PROBLEM = 590;

  private static final int MAX_HEAD = 64 << 10;
  private static final int PATIENCE_MILLIS = 30_000;

  /** Leaves time for a direct connection before the client gives up. */
  private static final int LOCAL_PATIENCE_MILLIS = 1500;

  private static final List<String> LOCAL =
      List.of(
          "127.0.0.0/8",
          "10.0.0.0/8",
          "172.16.0.0/12",
          "192.168.0.0/16",
          "169.254.0.0/16",
          "100.64.0.0/10",
          "::1",
          "fc00::/7",
          "fe80::/10");

  private final URI proxy;
  private final ServerSocket server;

  /** Java withholds only the scheme Basic from a tunnel. */
  private final String authorization = "Bearer " + UUID.randomUUID();

  private SocksBridge(URI proxy) throws IOException {
    this.proxy = proxy;
    this.server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  }

  /** The bridge to that proxy, which is opened if need be. */
  static synchronized SocksBridge to(URI proxy) throws ModelFileException {
    SocksBridge bridge = OPEN.get(proxy);
    if (bridge == null) {
      try {
        bridge = new SocksBridge(proxy);
      } catch (IOException e) {
        throw new ModelFileException(
            "a SOCKS proxy needs a port on the loopback interface: " + e.getMessage());
      }
      OPEN.put(proxy, bridge);
      Thread.ofVirtual().name("socks-bridge").start(bridge::accept);
    }
    return bridge;
  }

  /** The bridge that {@link #to} has opened. */
  static synchronized SocksBridge opened(URI proxy) {
    return Objects.requireNonNull(OPEN.get(proxy));
  }

  SocketAddress address() {
    return server.getLocalSocketAddress();
  }

  /** The value of Proxy-Authorization. */
  String authorization() {
    return authorization;
  }

  /** What a status of a bridge means; null if it has none like that. */
  static @Nullable String explain(int status) {
    Socks.Problem[] all = Socks.Problem.values();
    int index = status - FIRST_PROBLEM;
    return index >= 0 && index < all.length ? all[index].text : null;
  }

  private void accept() {
    while (true) {
      try {
        Socket client = server.accept();
        Thread.startVirtualThread(() -> serve(client));
      } catch (IOException e) {
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos()); // Out of file descriptors.
      }
    }
  }

  private void serve(Socket client) {
    try (client) {
      client.setSoTimeout(PATIENCE_MILLIS);
      InputStream in = new BufferedInputStream(client.getInputStream());
      List<String> head = head(in);
      String[] request = head.getFirst().split(" ", -1);
      if (request.length != 3 || head.stream().noneMatch(this::authorizes)) {
        answer(client, 403);
        return;
      }
      client.setSoTimeout(0);
      boolean tunnel = request[0].equals("CONNECT");
      URI target = URI.create(tunnel ? "https://" + request[1] : request[1]);
      try (Socket upstream = connect(target.getHost(), Proxies.port(target))) {
        if (tunnel) {
          answer(client, 200);
        } else {
          write(upstream, forwarded(request[0], target, head));
        }
        relay(client, in, upstream);
      } catch (Socks.Failure e) {
        answer(client, FIRST_PROBLEM + e.problem.ordinal());
      }
    } catch (IOException | IllegalArgumentException | InterruptedException e) {
      // The client sees its connection end, and reports that.
    }
  }

  private static List<String> head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0 || head.length() == MAX_HEAD) {
        throw new IOException("no request");
      }
      head.append((char) next);
    }
    return head.toString().lines().toList();
  }

  private boolean authorizes(String line) {
    return isHeader(line, "proxy-authorization:")
        && MessageDigest.isEqual(
            line.substring(line.indexOf(':') + 1).strip().getBytes(ISO_8859_1),
            authorization.getBytes(ISO_8859_1));
  }

  private static boolean isHeader(String line, String start) {
    return line.toLowerCase(Locale.ROOT).startsWith(start);
  }

  /** A plain request as its server expects it. The next one may be for another server. */
  private static String forwarded(String method, URI target, List<String> head) {
    String query = target.getRawQuery() == null ? "" : "?" + target.getRawQuery();
    Stream<String> headers =
        head.stream()
            .skip(1)
            .filter(h -> !h.isEmpty() && !isHeader(h, "proxy-") && !isHeader(h, "connection:"));
    return method
        + " "
        + target.getRawPath()
        + query
        + " HTTP/1.1\r\n"
        + String.join("\r\n", headers.toList())
        + "\r\nConnection: close\r\n\r\n";
  }

  /**
   * A SOCKS proxy is often at the far end of a tunnel, from where the local network cannot be
   * reached. Nothing else ever goes around it.
   */
  private Socket connect(String host, int port) throws IOException {
    if (!isLocal(host)) {
      return Socks.connect(proxy, host, port, PATIENCE_MILLIS);
    }
    try {
      return Socks.connect(proxy, host, port, LOCAL_PATIENCE_MILLIS);
    } catch (Socks.Failure throughProxy) {
      Socket direct = new Socket(Proxy.NO_PROXY);
      try {
        direct.connect(new InetSocketAddress(host, port), PATIENCE_MILLIS);
        return direct;
      } catch (IOException e) {
        direct.close();
        throw throughProxy;
      }
    }
  }

  /** Decided without a lookup, which would tell the name to others than the proxy. */
  static boolean isLocal(String host) {
    return host.toLowerCase(Locale.ROOT).matches("[a-z][a-z0-9-]*|.*\\.(local|lan|home\\.arpa)")
        || LOCAL.stream().anyMatch(range -> AddressRange.includes(range, host));
  }

  private static void answer(Socket client, int status) throws IOException {
    String end = status == 200 ? "" : "Content-Length: 0\r\nConnection: close\r\n";
    write(client, "HTTP/1.1 " + status + " SOCKS\r\n" + end + "\r\n");
  }

  private static void write(Socket to, String text) throws IOException {
    to.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  private static void relay(Socket client, InputStream fromClient, Socket upstream)
      throws IOException, InterruptedException {
    client.setTcpNoDelay(true);
    upstream.setTcpNoDelay(true);
    Thread back =
        Thread.startVirtualThread(() -> {
          try (client) {
            upstream.getInputStream().transferTo(client.getOutputStream());
          } catch (IOException e) {
            // Closing the client's socket passes that on.
          }
        });
    fromClient.transferTo(upstream.getOutputStream());
    upstream.shutdownOutput();
    back.join(PATIENCE_MILLIS);
  }
}
