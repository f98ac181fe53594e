package org.estafette.actor.https;

import akka.actor.ActorSystem;
import com.typesafe.config.ConfigFactory;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSocket;
import org.estafette.format.hub.NetworkSettings;
import org.estafette.training.files.FileSource;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Invitations;

/** A port on this machine, with services that tests can watch. */
final class TestPort implements AutoCloseable, FileSource {
  static final String HOST = "127.0.0.1";

  /** A file of {@link #LENGTH} bytes. */
  static final String FILE = "a".repeat(64);

  static final String ENDLESS = "e".repeat(64);

  /** Cannot be read beyond {@link #LENGTH} bytes. */
  static final String BROKEN = "b".repeat(64);

  static final int LENGTH = 1_000_003;

  static final String UPGRADE =
      """
      Upgrade: websocket\r
      Connection: upgrade\r
      Sec-WebSocket-Version: 13\r
      Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
      """;

  /** Long enough for a busy machine. */
  static final HttpsDialer.Timeouts PATIENT =
      new HttpsDialer.Timeouts(Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofMinutes(1));

  /** The defaults, with time for a busy machine. */
  static final PortLimits UNHURRIED = limits(Duration.ofMinutes(2), Duration.ofMinutes(2));

  private static final NetworkSettings PLAIN = NetworkSettings.of(Map.of());

  final Invitations invitations;
  final Invitation invitation;
  final HttpsPort port;
  final BlockingQueue<MessageSocket> sockets = new LinkedBlockingQueue<>();
  final AtomicInteger calls = new AtomicInteger();
  final AtomicInteger openFiles = new AtomicInteger();
  final AtomicLong bytesRead = new AtomicLong();

  TestPort(ActorSystem system, PortLimits limits) {
    this(system, limits, Invitations.inMemory(), 0);
  }

  TestPort(ActorSystem system, PortLimits limits, Invitations invitations, int number) {
    this.invitations = invitations;
    this.port = HttpsPort.start(system, HOST, number, invitations, limits, services());
    this.invitation = invitations.issue(List.of(address()), null, "");
  }

  /** Its streams give up a substream that waits at once, unless the port prevents that. */
  static ActorSystem system() {
    return ActorSystem.create(
        "port",
        ConfigFactory.parseString(
                """
                akka.actor.provider = local
                akka.stream.materializer.subscription-timeout.timeout = 50ms
                """)
            .withFallback(ConfigFactory.parseResources("estafette-akka.conf"))
            .withFallback(ConfigFactory.load()));
  }

  static PortLimits limits(Duration patience, Duration idle) {
    PortLimits usual = PortLimits.DEFAULT;
    return new PortLimits(
        usual.admitted(),
        usual.downloads(),
        usual.waiting(),
        usual.waitingPerAddress(),
        patience,
        idle,
        usual.failures(),
        usual.tunnels(),
        usual.requests());
  }

  private Services services() {
    return new Services(
        Map.of(
            "echo",
            (_, request) -> {
              calls.incrementAndGet();
              return request;
            },
            "who",
            (caller, _) -> bytes(caller.invitation() + " " + caller.address().getHostAddress()),
            "refuse",
            (_, request) -> {
              throw new IOException(new String(request, StandardCharsets.UTF_8));
            },
            "fail",
            (_, _) -> {
              throw new IllegalStateException("/a/private/path");
            }),
        this,
        (_, socket) -> sockets.add(socket));
  }

  GatewayAddress address() {
    return GatewayAddress.of(HOST, port.port());
  }

  HttpsDialer dialer() {
    return dialer(invitation, Map.of());
  }

  HttpsDialer dialer(GatewayAddress... addresses) {
    return dialer(invitation.at(List.of(addresses)), Map.of());
  }

  static HttpsDialer dialer(Invitation invitation, Map<String, String> environment) {
    return new HttpsDialer(
        invitation, environment.isEmpty() ? PLAIN : NetworkSettings.of(environment), PATIENT);
  }

  Socket tcp() throws IOException {
    return new Socket(InetAddress.ofLiteral(HOST), port.port());
  }

  SSLSocket tls() throws IOException {
    return (SSLSocket)
        PinnedTrust.context(invitation, null)
            .getSocketFactory()
            .createSocket(tcp(), HOST, port.port(), true);
  }

  /** Sends a text as it is, and returns all that comes back until the port closes. */
  String ask(String request) throws IOException {
    try (Socket socket = tls()) {
      socket.getOutputStream().write(bytes(request));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  /** A WebSocket whose frames the caller writes. */
  Socket upgraded() throws IOException {
    Socket socket = tls();
    socket.getOutputStream().write(bytes(head("GET", "/v1/socket") + UPGRADE + "\r\n"));
    return socket;
  }

  /** The head of a request with the invitation, without its empty last line. */
  String head(String method, String path) {
    return "%s %s HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n"
        .formatted(method, path, invitation.secret());
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static byte at(long offset) {
    return (byte) (offset % 251);
  }

  @Override
  public byte[] manifest() {
    return bytes("{}");
  }

  @Override
  public InputStream open(String sha256, long from) throws IOException {
    if (!List.of(FILE, ENDLESS, BROKEN).contains(sha256)) {
      throw new FileNotFoundException("no such file");
    }
    openFiles.incrementAndGet();
    return new InputStream() {
      private long offset = from;

      @Override
      public int read() {
        throw new UnsupportedOperationException();
      }

      @Override
      public int read(byte[] into, int start, int length) throws IOException {
        long left = sha256.equals(ENDLESS) ? length : LENGTH - offset;
        if (left <= 0 && sha256.equals(BROKEN)) {
          throw new IOException("the disk has failed");
        }
        int count = (int) Math.min(length, left);
        for (int i = 0; i < count; i++) {
          into[start + i] = at(offset++);
        }
        bytesRead.addAndGet(count);
        return left <= 0 ? -1 : count;
      }

      @Override
      public void close() {
        openFiles.decrementAndGet();
      }
    };
  }

  @Override
  public void close() {
    port.close();
  }
}
