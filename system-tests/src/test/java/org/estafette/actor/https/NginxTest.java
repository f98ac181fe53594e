package org.estafette.actor.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;
import static org.estafette.actor.https.TestPort.HOST;
import static org.estafette.actor.https.TestPort.bytes;

import akka.actor.ActorSystem;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.security.KeyFolderGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dials through a real nginx, with the configuration that docs/cluster.md gives. */
@Tag("acceptance")
class NginxTest {
  private static final Path NGINX = Path.of("/usr/sbin/nginx");

  @TempDir Path folder;
  private final ActorSystem system = TestPort.system();
  private final TestPort port = new TestPort(system, TestPort.UNHURRIED);
  private Process nginx;

  @BeforeAll
  static void findNginx() {
    assumeThat(NGINX).as("nginx (Debian: apt-get install nginx-light)").isExecutable();
  }

  @AfterEach
  void end() throws InterruptedException {
    if (nginx != null) {
      nginx.destroy();
      nginx.waitFor();
    }
    port.close();
    system.terminate();
  }

  @Test
  void callsFilesAndSocketsShouldPassUntilTheInvitationIsRevoked() throws Exception {
    try (Dialer dialer = through(documented -> documented)) {
      assertThat(dialer.call("echo", bytes("hi"))).asString().isEqualTo("hi");
      assertThatThrownBy(() -> dialer.call("refuse", bytes("no"))).hasMessage("no");
      try (InputStream in = dialer.files().open(TestPort.FILE, 3)) {
        assertThat(in.readAllBytes()).hasSize(TestPort.LENGTH - 3).startsWith(3, 4, 5);
      }
      MessageSocket node = dialer.connect();
      MessageSocket gateway = port.sockets.take();
      ByteBuffer message = ByteBuffer.allocate(MessageSocket.MAX_BYTES).putInt(70_000, 7);
      node.send(message.duplicate());
      gateway.send(gateway.receive());
      assertThat(node.receive()).isEqualTo(message);

      InputStream download = dialer.files().open(TestPort.ENDLESS, 0);
      port.invitations.revoke(port.invitation.id());
      assertThatThrownBy(() -> download.skipNBytes(Long.MAX_VALUE)).hasMessageContaining("broke");
      assertThatThrownBy(node::receive).isInstanceOf(IOException.class);
      assertThatThrownBy(dialer::connect).isInstanceOf(NotAdmittedException.class);
    }
    assertThat(folder.resolve("access.log"))
        .content()
        .contains("/run/v1/calls/echo")
        .doesNotContain(port.invitation.secret());
  }

  @Test
  void aProxyWithoutWebSocketsOrWithoutItsGatewayShouldBeExplained() throws Exception {
    try (Dialer dialer =
        through(text -> text.replaceAll("proxy_(set_header|http_version).*", ""))) {
      try (InputStream in = dialer.files().open(TestPort.FILE, 0)) {
        assertThat(in.readAllBytes()).hasSize(TestPort.LENGTH);
      }
      assertThatThrownBy(dialer::connect).hasMessageContaining("does not pass WebSockets");
      port.close();
      assertThatThrownBy(dialer::connect)
          .isExactlyInstanceOf(NoGatewayException.class)
          .hasMessageContaining("a proxy answered 502");
    }
  }

  private Dialer through(UnaryOperator<String> change) throws IOException {
    Path keys = folder.resolve("keys");
    KeyFolderGenerator.create(keys, List.of(HOST), 9, false);
    int number;
    try (ServerSocket free = new ServerSocket(0)) {
      number = free.getLocalPort();
    }
    String page =
        Files.readString(Path.of(System.getProperty("estafette.root"), "docs/cluster.md"));
    String server =
        page.replaceFirst("(?s).*?```nginx\n(.*?)```.*", "$1")
            .replace("listen 443", "listen " + HOST + ":" + number)
            .replace("/etc/ssl/example.org", keys.resolve("tls").toString())
            .replace(":25443", ":" + port.port.port());
    Path file =
        Files.writeString(
            folder.resolve("nginx.conf"),
            """
            daemon off; master_process off; pid nginx.pid; events {}
            http {
              access_log access.log;
              client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
              uwsgi_temp_path tmp; scgi_temp_path tmp;
              %s
            }
            """
                .formatted(change.apply(server)));
    Path log = folder.resolve("error.log");
    nginx =
        new ProcessBuilder(
                NGINX.toString(), "-p", folder + "/", "-c", file.toString(), "-e", "stderr")
            .redirectError(log.toFile())
            .start();
    await().until(() -> Files.exists(folder.resolve("nginx.pid")) || !nginx.isAlive());
    assertThat(nginx.isAlive()).as(Files.readString(log)).isTrue();
    GatewayAddress address = GatewayAddress.parse("https://" + HOST + ":" + number + "/run", 0);
    return TestPort.dialer(
        port.invitation.at(List.of(address)),
        Map.of("SSL_CERT_FILE", keys.resolve("ca.crt").toString()));
  }
}
