package org.estafette.actor.https;

import akka.actor.ActorSystem;
import akka.stream.Materializer;
import akka.stream.TLSProtocol;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.estafette.training.files.FileSource;
import org.estafette.training.invitation.Invitations;

/**
 * The decrypted bytes of a connection to the gateway, through Akka's parsers and ours. Without the
 * secret there is only the one refusal; with it, the services get only what they expect.
 */
public final class HttpsFuzz {
  /** All that a stranger gets, apart from the date. */
  static final String REFUSAL =
      """
      HTTP/1.1 401 Unauthorized\r
      WWW-Authenticate: Bearer\r
      Connection: close\r
      Content-Length: 0\r
      \r
      """;

  private static final String SECRET = "s3cret";

  private HttpsFuzz() {}

  /** Started only if this target runs. */
  private static final class Shared {
    static final ActorSystem SYSTEM =
        ActorSystem.create(
            "fuzz",
            ConfigFactory.parseString(
                    "akka { daemonic = on, loglevel = OFF, actor.provider = local }")
                .withFallback(ConfigFactory.load()));
    static final Materializer STREAMS = HttpsPort.materializer(SYSTEM);
    static final SSLSession SESSION = Invitations.inMemory().tls().createSSLEngine().getSession();
    static final Connections CONNECTIONS =
        new Connections(
            new PortLimits(
                9,
                9,
                9,
                9,
                PortLimits.DEFAULT.patience(),
                PortLimits.DEFAULT.idle(),
                new PortLimits.Rate(1e9, 9),
                false,
                new PortLimits.Rate(1e9, 9)),
            System::nanoTime,
            new Refusals(System::nanoTime, _ -> {}));
    static final Layers LAYERS =
        new Layers(
            SYSTEM,
            new Requests(
                secret -> Optional.of("id").filter(_ -> secret.equals(SECRET)),
                CONNECTIONS,
                new Services(
                    Map.of("call", (_, _) -> new byte[1]),
                    new Files(),
                    (_, socket) -> Thread.startVirtualThread(() -> echo(socket))),
                STREAMS));
  }

  /** Jazzer calls this first. Instrumenting Akka may take longer than it allows for an input. */
  public static void fuzzerInitialize() throws Exception {
    Objects.requireNonNull(Shared.LAYERS);
    fuzzerTestOneInput(seeds().getFirst());
  }

  /** A request, and after an upgrade the frames of its WebSocket. */
  public static void fuzzerTestOneInput(byte[] data) throws Exception {
    Connection connection = Shared.CONNECTIONS.open(InetAddress.getLoopbackAddress());
    var answer = new ByteArrayOutputStream();
    try {
      Source.<TLSProtocol.SslTlsInbound>single(
              new TLSProtocol.SessionBytes(Shared.SESSION, ByteString.fromArray(data)))
          .via(Shared.LAYERS.http(connection))
          .collectType(TLSProtocol.SendBytes.class)
          .toMat(Sink.foreach(sent -> answer.write(sent.bytes().toArray())), Keep.right())
          .run(Shared.STREAMS)
          .toCompletableFuture()
          .get(15, TimeUnit.SECONDS);
    } catch (ExecutionException broken) {
      // The connection is reset.
    } finally {
      connection.ended().complete(true);
    }
    String text = answer.toString(StandardCharsets.ISO_8859_1).replaceFirst("Date: .*\r\n", "");
    boolean invited = new String(data, StandardCharsets.ISO_8859_1).contains(SECRET);
    // The answer to HEAD has no length.
    var forStrangers = List.of("", REFUSAL, REFUSAL.replace("Content-Length: 0\r\n", ""));
    if (text.startsWith("HTTP/1.1 5") || !(invited || forStrangers.contains(text))) {
      throw new IllegalStateException("answered with " + text);
    }
  }

  private static void echo(MessageSocket socket) {
    try (socket) {
      while (true) {
        socket.send(socket.receive());
      }
    } catch (IOException ended) {
      // Every input ends.
    }
  }

  /** What it throws is answered with 500. */
  private static final class Files implements FileSource {
    @Override
    public byte[] manifest() {
      return new byte[1];
    }

    @Override
    public InputStream open(String sha256, long from) {
      if (!sha256.matches("[0-9a-f]{64}") || from < 0) {
        throw new IllegalArgumentException(sha256 + " from " + from);
      }
      return new ByteArrayInputStream(new byte[3]);
    }
  }

  /** Each request with and without the secret. */
  public static List<byte[]> seeds() {
    String rest = " HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + SECRET + "\r\n";
    String frames = "\2\201abcdx" + "\211\200abcd" + "\200\376\0\2abcdxy" + "\210\200abcd";
    return Stream.of(
            "GET /v1/hello" + rest + "\r\n",
            "GET /prefix/v1/manifest?x=%20" + rest + "\r\nGET /v1/hello" + rest + "\r\n",
            "GET /v1/files/" + "a".repeat(64) + "/12" + rest + "\r\n",
            "POST /v1/calls/call" + rest + "Content-Length: 2\r\nExpect: 100-continue\r\n\r\nab",
            "POST /v1/calls/call" + rest + "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n",
            "HEAD /estafette/run HTTP/1.0\r\nHost: [::1]:1\r\nContent-Type: a/b; c=d\r\n\r\n",
            // Found by fuzzing: Akka's own model of a request throws.
            "POST / HTTP/1.0\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
            "GET /v1/socket" + rest + TestPort.UPGRADE + "\r\n" + frames)
        .flatMap(request -> Stream.of(request, request.replace(SECRET, "guess")))
        .distinct()
        .map(request -> request.getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }
}
