package org.estafette.actor.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.estafette.actor.https.TestPort.bytes;

import akka.actor.ActorSystem;
import akka.event.Logging;
import akka.testkit.javadsl.TestKit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.estafette.actor.https.PortLimits.Rate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What strangers get at a real port, and that its limits hold there. */
@Tag("system")
class PortLimitsTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Rate ANY = new Rate(1000, 1000);
  private static final byte[] START_OF_HANDSHAKE = {0x16, 3, 1, 2, 0, 1};

  private static ActorSystem system;

  @BeforeAll
  static void start() {
    system = TestPort.system();
  }

  @AfterAll
  static void end() {
    system.terminate();
  }

  @Test
  void everyRequestWithoutAnInvitationShouldGetTheSameAnswerAndBeClosed() throws IOException {
    try (TestPort port = new TestPort(system, TestPort.UNHURRIED)) {
      String secret = port.invitation.secret();
      String rest = " HTTP/1.1\r\nHost: x\r\n";
      for (String head :
          List.of(
              "GET /" + rest,
              "GET /v1/manifest" + rest,
              "GET /estafette/run" + rest,
              "GET /v1/socket" + rest + TestPort.UPGRADE,
              "GET /v1/manifest?access_token=" + secret + rest,
              "GET /v1/manifest" + rest + "Authorization: Bearer " + "0".repeat(32) + "\r\n",
              "GET /v1/manifest" + rest + "Authorization: Basic " + secret + "\r\n",
              "POST /v1/calls/echo" + rest + "Content-Length: 9000000000\r\n",
              "POST /v1/calls/echo" + rest + "Content-Length: 5\r\nExpect: 100-continue\r\n",
              "POST /v1/calls/echo" + rest + "Transfer-Encoding: chunked\r\n",
              "GET /" + rest + "\r\n" + port.head("POST", "/v1/calls/echo"),
              "GET / HTTP/1.1\r\n",
              "GET / HTTP/2.0\r\n",
              "BREW /" + rest,
              "GET /%zz" + rest,
              port.head("GET", "/" + "a".repeat(600) + "/v1/manifest"),
              port.head("GET", "/v1/manifest") + "X: " + "a".repeat(1100) + "\r\n",
              port.head("GET", "/v1/manifest") + "X: a\r\n".repeat(50))) {
        assertThat(port.ask(head + "\r\n").replaceFirst("Date: .*\r\n", ""))
            .as(head)
            .isEqualTo(HttpsFuzz.REFUSAL);
      }
      assertThat(port.calls).hasValue(0);
      assertThat(port.sockets).isEmpty();
    }
  }

  @Test
  void aRequestOnWhichAkkaFailsShouldGetNoAnswerAndNoErrorInTheLog() throws IOException {
    TestKit errors = new TestKit(system);
    system.getEventStream().subscribe(errors.getRef(), Logging.Error.class);
    try (TestPort port = new TestPort(system, TestPort.UNHURRIED)) {
      assertThat(port.ask("POST / HTTP/1.0\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"))
          .isEmpty();
      errors.expectNoMessage(Duration.ofMillis(100));
    }
  }

  @Test
  void silentAndSlowConnectionsShouldBeClosed() throws IOException {
    try (TestPort port = new TestPort(system, TestPort.limits(Duration.ofMillis(200), LONG));
        Socket silent = port.tcp();
        Socket slow = port.tcp()) {
      awaitEnd(slow, START_OF_HANDSHAKE);
      awaitEnd(silent);
    }
  }

  @Test
  void silentAndSlowConnectionsShouldNotLockOutAnInvitedNode() throws IOException {
    List<Socket> strangers = new ArrayList<>();
    try (TestPort port =
            new TestPort(system, new PortLimits(9, 9, 4, 4, LONG, LONG, ANY, false, ANY));
        Dialer dialer = port.dialer()) {
      for (int i = 0; i < 20; i++) {
        strangers.add(port.tcp());
        if (i >= 10) {
          strangers.getLast().getOutputStream().write(START_OF_HANDSHAKE);
        }
      }
      assertThat(dialer.call("echo", bytes("in"))).asString().isEqualTo("in");
      for (Socket displaced : strangers.subList(0, 10)) {
        awaitEnd(displaced);
      }
    } finally {
      for (Socket stranger : strangers) {
        stranger.close();
      }
    }
  }

  @Test
  void anAddressThatFailsTooOftenShouldGetNoMoreHandshakes() throws IOException {
    var limits = new PortLimits(9, 9, 9, 9, LONG, LONG, new Rate(0, 2), false, ANY);
    try (TestPort port = new TestPort(system, limits)) {
      assertThat(port.ask("GET / HTTP/1.1\r\n\r\n")).isNotEmpty();
      assertThat(port.ask("GET / HTTP/1.1\r\n\r\n")).isNotEmpty();
      await()
          .untilAsserted(() -> {
            try (SSLSocket socket = port.tls()) {
              assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
            }
          });
    }
  }

  @Test
  void tls12ShouldWorkButNotRenegotiate() throws IOException {
    try (TestPort port = new TestPort(system, TestPort.UNHURRIED);
        SSLSocket socket = port.tls()) {
      socket.setEnabledProtocols(new String[] {"TLSv1.2"});
      socket.startHandshake();
      assertThatThrownBy(
              () -> {
                socket.startHandshake();
                socket.getOutputStream().write(bytes(port.head("GET", "/v1/hello") + "\r\n"));
                if (socket.getInputStream().read() < 0) {
                  throw new IOException("closed");
                }
              })
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  @Tag("nightly")
  void aFullPortShouldSaySoAndGiveAPlaceThatBecomesFree() throws Exception {
    try (TestPort port =
            new TestPort(system, new PortLimits(2, 1, 9, 9, LONG, LONG, ANY, false, ANY));
        Dialer dialer = port.dialer();
        InputStream _ = dialer.files().open(TestPort.ENDLESS, 0)) {
      assertThatThrownBy(() -> dialer.files().open(TestPort.FILE, 0))
          .hasMessageContaining("limit of 1 downloads");
      dialer.connect();
      assertThatThrownBy(dialer::connect)
          .isExactlyInstanceOf(IOException.class)
          .hasMessageContaining("limit of 2 connections");

      // The node's end does not read, so it never answers the goodbye.
      MessageSocket there = port.sockets.take();
      there.send(ByteBuffer.allocate(1));
      there.close();
      await().atMost(LONG).ignoreExceptions().until(() -> dialer.connect() != null);
    }
  }

  @Test
  void aDownloadThatNobodyTakesShouldEnd() throws IOException {
    try (TestPort port = new TestPort(system, TestPort.limits(LONG, Duration.ofMillis(500)));
        Dialer dialer = port.dialer()) {
      // On a busy machine even the request can be that slow.
      await()
          .atMost(LONG)
          .ignoreExceptions()
          .until(() -> dialer.files().open(TestPort.ENDLESS, 0) != null);
      await().atMost(LONG).until(() -> port.openFiles.get() == 0);
    }
  }

  private static void awaitEnd(Socket socket, byte... sentFirst) throws IOException {
    socket.setSoTimeout(60_000);
    try {
      socket.getOutputStream().write(sentFirst);
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketException reset) {
      assertThat(reset).hasMessageFindingMatch("reset|Broken pipe");
    }
  }
}
