package org.estafette.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.estafette.actor.manage.FakeRun;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Event streams that end abnormally. */
@Tag("system")
final class ManagementClientTest {
  @Test
  @Timeout(60)
  void shouldTimeOutAStreamWithoutHeartbeats() throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      FutureTask<Socket> answered =
          new FutureTask<>(() -> {
            Socket socket = server.accept();
            socket
                .getOutputStream()
                .write(
                    "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\nid: 1\n"
                        .getBytes(StandardCharsets.US_ASCII));
            return socket;
          });
      Thread.ofVirtual().start(answered);
      try (ManagementClient client = client(server.getLocalPort(), Duration.ofSeconds(1))) {
        assertThatThrownBy(() -> client.follow("/estafette/events", lines::add))
            .isInstanceOf(UnreachableException.class)
            .hasMessageContaining("has been silent for 1 s");
      }
      // Held until now: the garbage collector would close the socket, and so end the stream.
      answered.get().close();
    }
    assertThat(lines).containsExactly("id: 1");
  }

  @Test
  void shouldSayThatAStreamWasCutOffWhileTheRunContinues() throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    answer(server, "/estafette/events", "id: 1\n");
    answer(server, "/estafette/run", Json.LINES.writeValueAsString(new FakeRun().status()));
    server.start();
    List<String> lines = new CopyOnWriteArrayList<>();
    try (ManagementClient client = client(server.getAddress().getPort(), Duration.ofSeconds(30))) {
      assertThatThrownBy(() -> client.follow("/estafette/events", lines::add))
          .isInstanceOf(UnreachableException.class)
          .hasMessageContaining("cut off");
    } finally {
      server.stop(0);
    }
    assertThat(lines).containsExactly("id: 1");
  }

  @Test
  void shouldNotShowAPasswordAsText() {
    ManagementTarget target =
        new ManagementTarget(
            URI.create("http://127.0.0.1:1"), "", "estafette", "secret", null, null);
    assertThat(target.toString()).contains("estafette").doesNotContain("secret");
  }

  private static ManagementClient client(int port, Duration silence) {
    URI url = URI.create("http://127.0.0.1:" + port);
    return new ManagementClient(
        new ManagementTarget(url, "", "estafette", "", null, null), silence);
  }

  private static void answer(HttpServer server, String path, String body) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    server.createContext(
        path,
        exchange -> {
          exchange.sendResponseHeaders(200, bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
  }
}
