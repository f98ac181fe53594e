package org.estafette.actor.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.estafette.actor.https.TestPort.bytes;

import akka.actor.ActorSystem;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.training.invitation.Invitation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an invited node gets. */
@Tag("system")
class HttpsPortTest {
  /** More than the kernel buffers on the loopback interface. */
  private static final long BUFFERED = 64 << 20;

  private static ActorSystem system;
  private final TestPort port = new TestPort(system, TestPort.UNHURRIED);
  private final Dialer dialer = port.dialer();

  @BeforeAll
  static void start() {
    system = TestPort.system();
  }

  @AfterEach
  void close() {
    dialer.close();
    port.close();
  }

  @AfterAll
  static void end() {
    system.terminate();
  }

  @Test
  void aCallShouldKnowItsCallerAndBeAnswered() throws IOException {
    assertThat(dialer.call("who", new byte[0]))
        .asString()
        .isEqualTo(port.invitation.id() + " 127.0.0.1");
    byte[] longest = new byte[PortLimits.REQUEST_BYTES];
    new Random(1).nextBytes(longest);
    assertThat(dialer.call("echo", longest)).isEqualTo(longest);
    assertThat(dialer.files().manifest()).asString().isEqualTo("{}");
  }

  @Test
  void aRefusalShouldArriveAsOneLineOfTextAndAFailureShouldRevealNothing() {
    assertThatThrownBy(() -> dialer.call("refuse", bytes("né\u001b[2J\nin")))
        .isExactlyInstanceOf(RefusedCallException.class)
        .hasMessage("né\\u001b[2J\\nin");
    assertThatThrownBy(() -> dialer.call("fail", new byte[0]))
        .hasMessage("the gateway has failed; its log says why");
    assertThatThrownBy(() -> dialer.call("other", new byte[0]))
        .hasMessageContaining("does not know this request");
  }

  @Test
  void nothingButTheServicesShouldBeServed() throws IOException {
    for (String path :
        List.of(
            "/", "/estafette/run", "/cluster/members", "/metrics", "/v1/files/../../etc/hosts")) {
      assertThat(port.ask(port.head("GET", path) + "\r\n")).startsWith("HTTP/1.1 404");
    }
  }

  @Test
  void tooLongACallShouldBeRefusedBeforeItsBodyComes() throws IOException {
    String head = port.head("POST", "/v1/calls/echo");
    assertThat(port.ask(head + "Content-Length: 65537\r\n\r\n")).startsWith("HTTP/1.1 413");
    assertThat(port.calls).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 70_001, TestPort.LENGTH})
  void aFileShouldComeFromItsOffset(int from) throws IOException {
    byte[] expected = new byte[TestPort.LENGTH - from];
    for (int i = 0; i < expected.length; i++) {
      expected[i] = TestPort.at(from + i);
    }
    try (InputStream in = dialer.files().open(TestPort.FILE, from)) {
      assertThat(ByteBuffer.wrap(in.readAllBytes())).isEqualTo(ByteBuffer.wrap(expected));
    }
    await().until(() -> port.openFiles.get() == 0);
  }

  @Test
  void aFileThatIsMissingOrCannotBeReadShouldNotLookComplete() {
    assertThatThrownBy(() -> dialer.files().open("c".repeat(64), 0))
        .isInstanceOf(FileNotFoundException.class);
    assertThatThrownBy(() -> drain(dialer.files().open(TestPort.BROKEN, 0)))
        .isInstanceOf(IOException.class);
  }

  @Test
  void aDownloadShouldWaitForItsReaderAndEndWithIt() throws IOException {
    try (InputStream in = dialer.files().open(TestPort.ENDLESS, 0)) {
      assertThat(in.read()).isZero();
      assertThat(settled(port.bytesRead::get)).isLessThan(BUFFERED);
    }
    await().until(() -> port.openFiles.get() == 0);
  }

  @Test
  void revokingShouldEndTheDownloadsAndSocketsOfThatInvitationOnly() throws Exception {
    Invitation other = port.invitations.issue(List.of(port.address()), null, "");
    try (Dialer stays = TestPort.dialer(other, Map.of())) {
      MessageSocket kept = stays.connect();
      MessageSocket keptThere = port.sockets.take();
      MessageSocket socket = dialer.connect();
      InputStream download = dialer.files().open(TestPort.ENDLESS, 0);

      port.invitations.revoke(port.invitation.id());

      assertThatThrownBy(socket::receive).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> drain(download)).isInstanceOf(IOException.class);
      assertThatThrownBy(dialer::connect)
          .isInstanceOf(NotAdmittedException.class)
          .hasMessageContaining("revoked");
      kept.send(ByteBuffer.allocate(1));
      assertThat(keptThere.receive().remaining()).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void messagesShouldArriveWholeAndBeforeTheEnd(boolean up) throws Exception {
    Ends ends = connect(up);
    List<Integer> lengths = List.of(0, 1, 125, 126, 65_536, MessageSocket.MAX_BYTES, 7);
    Future<?> sending =
        inBackground(() -> {
          ByteBuffer reused = ByteBuffer.allocateDirect(MessageSocket.MAX_BYTES);
          for (int length : lengths) {
            ends.from().send(reused.clear().put(message(length)).flip());
          }
          ends.from().close();
          return null;
        });
    for (int length : lengths) {
      assertThat(ends.to().receive()).isEqualTo(message(length));
    }
    sending.get();
    assertThatThrownBy(ends.to()::receive).hasMessage("the other end closed the connection");
    assertThatThrownBy(() -> ends.from().send(message(1))).hasMessage("the connection was closed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReceiverThatDoesNotAskShouldHoldTheSenderBackAndLoseNothing(boolean up) throws Exception {
    Ends ends = connect(up);
    AtomicLong sent = new AtomicLong();
    Future<?> sending = flood(ends.from(), sent);
    long messages = settled(sent::get);
    assertThat(messages * MessageSocket.MAX_BYTES).isLessThan(BUFFERED);

    ends.to().send(message(3));
    assertThat(ends.from().receive()).isEqualTo(message(3));
    for (long i = 0; i < messages + 5; i++) {
      assertThat(ends.to().receive().getLong()).isEqualTo(i);
    }
    ends.from().close();
    assertThatThrownBy(sending::get).hasRootCauseMessage("the connection was closed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void closingShouldEndBlockedCalls(boolean up) throws Exception {
    MessageSocket socket = connect(up).from();
    AtomicLong sent = new AtomicLong();
    Future<?> sending = flood(socket, sent);
    Future<?> receiving = inBackground(socket::receive);
    settled(sent::get);
    socket.close();
    assertThatThrownBy(sending::get).hasCauseInstanceOf(IOException.class);
    assertThatThrownBy(receiving::get).hasCauseInstanceOf(IOException.class);
  }

  @Test
  void tooLongAMessageShouldEndItsSocketWhileItArrives() throws Exception {
    try (Socket raw = port.upgraded()) {
      MessageSocket socket = port.sockets.take();
      // A frame of a gigabyte, of which only the start is sent.
      ByteBuffer frame = ByteBuffer.allocate(14 + MessageSocket.MAX_BYTES + 1);
      frame.put((byte) 0x82).put((byte) 0xff).putLong(1 << 30);
      raw.getOutputStream().write(frame.array());
      assertThatThrownBy(socket::receive).hasMessageContaining("too long a message");
    }
  }

  @Test
  void textShouldEndASocket() throws Exception {
    try (Socket raw = port.upgraded()) {
      MessageSocket socket = port.sockets.take();
      raw.getOutputStream().write(new byte[] {(byte) 0x81, (byte) 0x81, 0, 0, 0, 0, 'a'});
      assertThatThrownBy(socket::receive).hasMessageContaining("expected binary messages");
    }
  }

  @Test
  void aConnectionThatBreaksShouldEndItsSocket() throws Exception {
    Socket raw = port.upgraded();
    MessageSocket socket = port.sockets.take();
    raw.close();
    assertThatThrownBy(socket::receive).isInstanceOf(IOException.class);
    assertThatThrownBy(flood(socket, new AtomicLong())::get).hasCauseInstanceOf(IOException.class);
  }

  @Test
  void closingThePortShouldDeliverWhatWasSentAndFreeItsNumber() throws Exception {
    int number = port.port.port();
    assertThatThrownBy(() -> new TestPort(system, PortLimits.DEFAULT, port.invitations, number))
        .isInstanceOf(PortInUseException.class)
        .hasMessageContaining("gateway.port");
    dialer.call("echo", new byte[1]);
    Ends ends = connect(false);
    ends.from().send(message(5));
    Future<?> closing = inBackground(Executors.callable(port::close));
    assertThat(ends.to().receive()).isEqualTo(message(5));
    assertThatThrownBy(ends.to()::receive).isInstanceOf(IOException.class);
    closing.get();

    try (TestPort again = new TestPort(system, TestPort.UNHURRIED, port.invitations, number)) {
      dialer.call("echo", new byte[1]);
      assertThat(again.calls).hasValue(1);
    }
  }

  @Test
  @Tag("nightly")
  void twoHundredNodesBehindOneAddressShouldFitAtOnceAndShareTheirThreads() throws Exception {
    List<Dialer> dialers = new ArrayList<>();
    List<Future<MessageSocket>> sockets = new ArrayList<>();
    CountDownLatch go = new CountDownLatch(1);
    long threads = selectorThreads();
    try {
      for (int i = 0; i < 400; i++) {
        if (i % 2 == 0) {
          dialers.add(port.dialer());
        }
        Dialer node = dialers.getLast();
        sockets.add(
            inBackground(() -> {
              go.await();
              return node.connect();
            }));
      }
      go.countDown();
      for (Future<MessageSocket> socket : sockets) {
        socket.get().send(message(1));
      }
      for (int i = 0; i < 400; i++) {
        assertThat(port.sockets.take().receive()).isEqualTo(message(1));
      }
      assertThat(selectorThreads()).isLessThanOrEqualTo(threads + 1);
    } finally {
      dialers.forEach(Dialer::close);
    }
  }

  private static long selectorThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("HttpClient-"))
        .count();
  }

  private record Ends(MessageSocket from, MessageSocket to) {}

  private Ends connect(boolean up) throws Exception {
    MessageSocket node = dialer.connect();
    MessageSocket gateway = port.sockets.take();
    return up ? new Ends(node, gateway) : new Ends(gateway, node);
  }

  private static ByteBuffer message(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  /** Sends numbered messages until the socket ends. */
  private static Future<?> flood(MessageSocket socket, AtomicLong sent) {
    return inBackground(() -> {
      ByteBuffer message = ByteBuffer.allocate(MessageSocket.MAX_BYTES);
      while (sent.get() < 2 * BUFFERED / MessageSocket.MAX_BYTES) {
        socket.send(message.clear().putLong(0, sent.get()));
        sent.incrementAndGet();
      }
      return null;
    });
  }

  /** The value of a counter that has started, and then stopped rising. */
  private static long settled(LongSupplier counter) {
    AtomicLong last = new AtomicLong();
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(300))
        .until(() -> last.getAndSet(counter.getAsLong()) == last.get() && last.get() > 0);
    return last.get();
  }

  private static void drain(InputStream download) throws IOException {
    try (download) {
      download.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.startVirtualThread(task);
    return task;
  }
}
