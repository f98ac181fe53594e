package org.estafette.actor.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.discovery.ProbeResult.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("system")
final class AddressProbeTest {
  private static final int TIMEOUT = 4000;
  private final AddressProbe plain = new AddressProbe("127.0.0.1", false, TIMEOUT);

  private static ServerSocket listen() throws Exception {
    return new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"));
  }

  private static HostPort at(ServerSocket socket) {
    return new HostPort("127.0.0.1", socket.getLocalPort());
  }

  @Test
  void shouldReportThatANameDoesNotResolve() {
    ProbeResult finding = plain.probe(new HostPort("no-such-host.invalid", 25520));
    assertThat(finding.kind()).isEqualTo(Kind.UNRESOLVED);
    assertThat(finding.sentence()).contains("does not resolve", "expected", "getent hosts");
  }

  @Test
  void shouldReportThatNothingListens() throws Exception {
    HostPort nobody;
    try (ServerSocket socket = listen()) {
      nobody = at(socket);
    }
    ProbeResult finding = plain.probe(nobody);
    assertThat(finding.kind()).isEqualTo(Kind.REFUSED);
    assertThat(finding.sentence()).contains("refuses the connection", "estafette train");
  }

  @Test
  void shouldReportThatNothingComesBack() throws Exception {
    // A listener whose queue is full drops further connections, as a firewall does.
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        Socket first = new Socket();
        Socket second = new Socket()) {
      InetSocketAddress address = new InetSocketAddress("127.0.0.1", socket.getLocalPort());
      first.connect(address);
      second.connect(address);
      ProbeResult finding = new AddressProbe("127.0.0.1", false, 300).probe(at(socket));
      assertThat(finding.kind()).isEqualTo(Kind.SILENT);
      assertThat(finding.sentence()).contains("does not answer within", "firewall");
    }
  }

  @Test
  void shouldTellAnHttpServerFromANode() throws Exception {
    HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    http.start();
    try {
      ProbeResult finding = plain.probe(new HostPort("127.0.0.1", http.getAddress().getPort()));
      assertThat(finding.kind()).isEqualTo(Kind.NOT_A_NODE);
      assertThat(finding.sentence()).contains("not an Estafette node", "after \"join\"");
    } finally {
      http.stop(0);
    }
  }

  @Test
  void shouldTellAServerThatSpeaksFirstFromANode() throws Exception {
    try (ServerSocket socket = listen()) {
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            while (!socket.isClosed()) {
              try (Socket s = socket.accept()) {
                s.getOutputStream().write("SSH-2.0-x\r\n".getBytes(StandardCharsets.US_ASCII));
              } catch (java.io.IOException e) {
                return;
              }
            }
          });
      assertThat(plain.probe(at(socket)).kind()).isEqualTo(Kind.NOT_A_NODE);
    }
  }

  @Test
  void shouldRecogniseANodeAndReportThatItLacksTls() throws Exception {
    ActorSystem system =
        ActorSystem.create(
            "estafette",
            ConfigFactory.parseString(
                    "akka { loglevel = OFF, stdout-loglevel = OFF,"
                        + " remote.artery.canonical { hostname = 127.0.0.1, port = 0 } }")
                .withFallback(ConfigFactory.parseResources("estafette-akka.conf"))
                .withFallback(ConfigFactory.defaultReference())
                .resolve());
    try {
      int port =
          (Integer)
              ((akka.actor.ExtendedActorSystem) system).provider().getDefaultAddress().port().get();
      HostPort node = new HostPort("127.0.0.1", port);
      assertThat(plain.probe(node)).satisfies(f -> assertThat(f.isOk()).as(f.sentence()).isTrue());
      ProbeResult secured = new AddressProbe("127.0.0.1", true, TIMEOUT).probe(node);
      assertThat(secured.kind()).isEqualTo(Kind.TLS_HERE);
      assertThat(secured.sentence()).contains("--open");
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }

  @Test
  void shouldReportTheAddressThatANodeAdvertises() throws Exception {
    assertThat(selfName("{\"node\":\"akka://estafette@10.1.2.3:25520\",\"status\":\"Up\"}"))
        .contains("10.1.2.3:25520");
    try (ServerSocket socket = listen()) {
      int closed = socket.getLocalPort();
      socket.close();
      assertThat(SelfNameQuery.ask("127.0.0.1", closed, TIMEOUT)).isEmpty();
    }
  }

  @Test
  void shouldNotTakeANodeThatIsStillJoiningForTheOneToJoin() throws Exception {
    assertThat(selfName("")).isEmpty();
  }

  private static Optional<String> selfName(String members) throws Exception {
    byte[] body =
        ("{\"members\":[" + members + "],\"selfNode\":\"akka://estafette@10.1.2.3:25520\"}")
            .getBytes(StandardCharsets.UTF_8);
    HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    http.createContext(
        "/cluster/members",
        exchange -> {
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    http.start();
    try {
      return SelfNameQuery.ask("127.0.0.1", http.getAddress().getPort(), TIMEOUT);
    } finally {
      http.stop(0);
    }
  }
}
