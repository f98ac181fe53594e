package org.estafette.actor.https;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.event.NoLogging;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.KillSwitches;
import akka.stream.TLSClosing;
import akka.stream.TLSProtocol.SendBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.TLSProtocol.SslTlsOutbound;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Broadcast;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.GraphDSL;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.TLS;
import akka.util.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.estafette.notice.Texts;

/**
 * What lies between a TCP connection and its request. Akka would put TLS and HTTP together itself,
 * but then a connection could be neither counted before its handshake nor ended from outside.
 */
final class Layers {
  /** On top of Akka's defaults, so that a run's settings for the management change nothing here. */
  private static final Config SETTINGS =
      ConfigFactory.parseString(
          Texts.format(
              """
              akka.http.server {
                server-header = ""
                request-timeout = infinite
                linger-timeout = infinite
                parsing {
                  max-uri-length = 512
                  max-header-count = 48
                  max-header-value-length = 1k
                  max-content-length = %d
                  max-chunk-size = %<d
                  modeled-header-parsing = off
                  illegal-header-warnings = off
                  header-cache { default = 0, User-Agent = 0 }
                  error-handler = "%s"
                }
              }
              """,
              PortLimits.REQUEST_BYTES, Unauthorized.class.getName()));

  private static final Attributes SILENT =
      Attributes.createLogLevels(
          Attributes.logLevelOff(), Attributes.logLevelOff(), Attributes.logLevelOff());

  private static final ByteString SERVER_ERROR = ByteString.fromString("HTTP/1.1 5");

  private static final List<String> CIPHERS =
      List.of(
          "TLS_AES_256_GCM_SHA384",
          "TLS_AES_128_GCM_SHA256",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");

  private final BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, NotUsed> http;
  private final Requests requests;

  Layers(ActorSystem system, Requests requests) {
    this.requests = requests;
    ServerSettings settings = ServerSettings.create(SETTINGS.withFallback(defaults(system)));
    // Akka would log what strangers send, and a line for every broken connection.
    this.http = Http.get(system).serverLayer(settings, Optional.empty(), NoLogging.getInstance());
  }

  /** The system's class loader has parsed them already. */
  private static Config defaults(ActorSystem system) {
    return ConfigFactory.defaultReference(
        ((ExtendedActorSystem) system).dynamicAccess().classLoader());
  }

  /** Answers the decrypted bytes of a connection. */
  Flow<SslTlsInbound, SslTlsOutbound, NotUsed> http(Connection connection) {
    return http.reversed()
        .join(Flow.<HttpRequest>create().mapAsync(1, r -> requests.answer(connection, r)))
        // Some malformed requests make Akka itself fail. It would answer 500, with a stack trace.
        .takeWhile(sent -> connection.invitation() != null || !isServerError(sent))
        .addAttributes(SILENT);
  }

  private static boolean isServerError(SslTlsOutbound sent) {
    return sent instanceof SendBytes send && send.bytes().startsWith(SERVER_ERROR, 0);
  }

  /** Answers the bytes of a TCP connection, and tells the connection when it has ended. */
  Flow<ByteString, ByteString, NotUsed> tcp(Connection connection, SSLContext tls) {
    // A silent connection gets neither an engine nor buffers.
    Flow<ByteString, ByteString, ?> secured =
        Flow.lazyFlow(() -> tls(tls).reversed().join(http(connection)));
    var counted =
        Flow.<ByteString>create()
            .map(bytes -> {
              connection.received(bytes.size());
              return bytes;
            })
            .viaMat(drained(), Keep.right())
            .via(secured)
            .map(bytes -> {
              connection.sent();
              return bytes;
            })
            .watchTermination((in, out) -> settled(in).thenCombine(settled(out), (_, _) -> true));
    return BidiFlow.fromGraph(KillSwitches.<ByteString, ByteString>singleBidi())
        .join(counted, Keep.both())
        .mapMaterializedValue(parts -> {
          var _ = connection.aborted().thenAccept(why -> parts.first().abort(new IOException(why)));
          var _ = parts.second().thenAccept(connection.ended()::complete);
          return NotUsed.getInstance();
        });
  }

  private static CompletionStage<Boolean> settled(CompletionStage<?> direction) {
    return direction.handle((_, _) -> true);
  }

  /**
   * Goes on reading when TLS has finished, until the socket is really closed. Otherwise the stream
   * would end, and with it the means to abort a connection whose last bytes nobody takes.
   */
  private static Flow<ByteString, ByteString, ? extends CompletionStage<?>> drained() {
    return Flow.fromGraph(
        GraphDSL.create(
            Sink.<ByteString>ignore(),
            (graph, ignore) -> {
              var both = graph.add(Broadcast.<ByteString>create(2, false));
              graph.from(both.out(1)).to(ignore);
              return FlowShape.of(both.in(), both.out(0));
            }));
  }

  /** Nodes speak TLS 1.3, but nginx before 1.23.4 does so only if it is told. */
  private static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> tls(
      SSLContext context) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    engine.setEnabledCipherSuites(CIPHERS.toArray(String[]::new));
    return TLS.create(
        () -> engine,
        session -> {
          // Otherwise one connection could ask for handshake after handshake.
          if (session.getProtocol().equals("TLSv1.2")) {
            engine.setEnabledCipherSuites(new String[0]);
          }
        },
        TLSClosing.eagerClose());
  }
}
