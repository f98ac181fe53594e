package org.estafette.actor.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.estafette.actor.https.TestPort.HOST;
import static org.estafette.actor.https.TestPort.bytes;

import akka.actor.ActorSystem;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.LocalSocks;
import org.estafette.format.hub.NetworkSettings;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.KeyFolderGenerator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class HttpsDialerTest {
  private static final String OK =
      "HTTP/1.1 200 OK\r\n" + Route.MARK + ": 1\r\nContent-Length: 2\r\n\r\n";

  private static ActorSystem system;
  private static TestPort port;

  private final Queue<AutoCloseable> open = new ConcurrentLinkedQueue<>();
  private final List<String> heads = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start() {
    system = TestPort.system();
    port = new TestPort(system, TestPort.UNHURRIED);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable thing : open) {
      thing.close();
    }
    port.sockets.clear();
  }

  @AfterAll
  static void end() {
    port.close();
    system.terminate();
  }

  @Test
  void theAddressThatAnswersShouldBeUsedOnceAndAStrangerShouldNotSeeTheSecret() throws Exception {
    GatewayAddress named = GatewayAddress.of("localhost", port.port.port());
    Dialer dialer = dialer(Map.of(), silent(), stranger(), refusing(), port.address(), named);
    int calls = port.calls.get();
    assertThat(dialer.call("echo", bytes("hi"))).asString().isEqualTo("hi");
    assertThat(port.calls).hasValue(calls + 1);
    assertThat(dialer.address()).isIn(port.address().toString(), named.toString());
    assertThat(heads).isEmpty();
  }

  @Test
  void aFailureShouldSayWhatHappenedAtEachAddress() throws Exception {
    GatewayAddress stranger = stranger();
    GatewayAddress refusing = refusing();
    Dialer dialer = dialer(Map.of(), stranger, refusing);
    assertThatThrownBy(dialer::connect)
        .isExactlyInstanceOf(NoGatewayException.class)
        .hasMessageContaining(stranger + ": another certificate")
        .hasMessageContaining(refusing + ": connection refused")
        .hasMessageNotContaining(port.invitation.secret());
  }

  @Test
  void aPortThatNeverShakesHandsShouldTimeOut() throws Exception {
    var quick =
        new HttpsDialer.Timeouts(Duration.ofMillis(100), Duration.ofHours(1), Duration.ofHours(1));
    Dialer dialer =
        kept(
            new HttpsDialer(
                port.invitation.at(List.of(silent())), NetworkSettings.of(Map.of()), quick));
    assertThatThrownBy(dialer::connect).hasMessageContaining(" in time");
    assertThatThrownBy(dialer.files()::manifest).hasMessageContaining("no connection in time");
  }

  @Test
  void strangersAtAllAddressesShouldEndOnlyANodeThatWasNeverAdmitted() throws Exception {
    assertThatThrownBy(dialer(Map.of(), stranger())::connect)
        .isInstanceOf(NotAdmittedException.class);

    TestPort first = new TestPort(system, TestPort.UNHURRIED);
    Dialer dialer = kept(first.dialer());
    dialer.files().manifest();
    first.close();
    kept(new TestPort(system, TestPort.UNHURRIED, Invitations.inMemory(), first.port.port()));
    assertThatThrownBy(dialer::connect)
        .isExactlyInstanceOf(NoGatewayException.class)
        .hasMessageContaining("another certificate");
  }

  @Test
  void aRefusalByTheGatewayShouldEndTheNodeWhateverTheOtherAddressesDo() throws Exception {
    Invitation revoked = port.invitations.issue(List.of(refusing(), port.address()), null, "");
    port.invitations.revoke(revoked.id());
    assertThatThrownBy(kept(TestPort.dialer(revoked, Map.of())).files()::manifest)
        .isInstanceOf(NotAdmittedException.class)
        .hasMessageContaining("estafette invite");
  }

  @Test
  void aStandbyShouldBeTriedAtTheGatewaysPort() throws Exception {
    // The former server's machine, where nothing listens.
    kept(new Socket())
        .bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), port.port.port()));
    Dialer dialer = dialer(Map.of(), GatewayAddress.of("127.0.0.2", port.port.port()));
    dialer.alsoTry(HOST);
    assertThat(dialer.files().manifest()).asString().isEqualTo("{}");
    assertThat(dialer.address()).isEqualTo(port.address().toString());
  }

  @Test
  void onlyAProxysAddressShouldAcceptAnAuthorityAndOnlyForItsName(@TempDir Path folder)
      throws Exception {
    Path keys = folder.resolve("keys");
    KeyFolderGenerator.create(keys, List.of("proxy.test"), 9, false);
    int number = serve(KeyFolder.open(keys).managementServer(), OK + "{}");
    String tunnel = HOST + ":" + tunnel(number);
    Map<String, String> trusting =
        Map.of("SSL_CERT_FILE", keys.resolve("ca.crt").toString(), "HTTPS_PROXY", tunnel);
    GatewayAddress proxy = GatewayAddress.parse("https://proxy.test/a/run", 0);

    assertThatThrownBy(dialer(Map.of("HTTPS_PROXY", tunnel), proxy).files()::manifest)
        .hasMessageContaining("SSL_CERT_FILE");
    assertThatThrownBy(dialer(trusting, GatewayAddress.parse("https://other.test", 0))::connect)
        .hasMessageContaining("not trusted");
    assertThatThrownBy(dialer(trusting, GatewayAddress.of("proxy.test", 443))::connect)
        .hasMessageContaining("another certificate");
    assertThat(heads).allMatch(head -> head.startsWith("CONNECT"));

    assertThat(dialer(trusting, proxy).files().manifest()).asString().isEqualTo("{}");
    assertThat(heads.getLast()).startsWith("GET /a/run/v1/manifest ");

    Files.copy(keys.resolve("ca.crt"), folder.resolve("0123abcd.0"));
    String folders = folder.resolve("absent") + File.pathSeparator + folder;
    Map<String, String> byFolder = Map.of("SSL_CERT_DIR", folders, "HTTPS_PROXY", tunnel);
    assertThat(dialer(byFolder, proxy).files().manifest()).asString().isEqualTo("{}");
  }

  @Test
  void aForwardProxyShouldCarryEverythingUnseenUnlessTheAddressIsExempt() throws Exception {
    String tunnel = HOST + ":" + tunnel(port.port.port());
    Dialer dialer = dialer(Map.of("HTTPS_PROXY", tunnel), GatewayAddress.of("gateway.test", 7));
    assertThat(dialer.call("echo", bytes("hi"))).asString().isEqualTo("hi");
    dialer.connect().send(ByteBuffer.allocate(3));
    assertThat(port.sockets.take().receive().remaining()).isEqualTo(3);

    dialer(Map.of("HTTPS_PROXY", tunnel, "NO_PROXY", HOST), port.address()).files().manifest();
    dialer(Map.of("HTTPS_PROXY", tunnel, "no_proxy", "127.0.0.0/8"), port.address())
        .files()
        .manifest();
    assertThat(heads)
        .hasSize(2)
        .allMatch(head -> head.startsWith("CONNECT gateway.test:7 "))
        .noneMatch(head -> head.contains(port.invitation.secret()));
  }

  @Test
  void aSocksProxyShouldCarryEverythingButNeedNotReachTheLocalNetwork() throws Exception {
    LocalSocks socks = kept(new LocalSocks(port.port.port()));
    Map<String, String> variables = Map.of("ALL_PROXY", "socks5h://" + socks.address());
    Dialer far = dialer(variables, GatewayAddress.of("gateway.test", 7));
    assertThat(far.call("echo", bytes("hi"))).asString().isEqualTo("hi");
    far.connect().send(ByteBuffer.allocate(3));
    assertThat(port.sockets.take().receive().remaining()).isEqualTo(3);
    assertThat(socks.targets).containsExactly("gateway.test:7", "gateway.test:7");

    socks.refusing = true;
    assertThatThrownBy(far::connect).hasMessageContaining("SOCKS proxy gets no connection");
    assertThatThrownBy(far.files()::manifest)
        .hasMessageContaining("SOCKS proxy gets no connection");
    Dialer near = dialer(variables, port.address());
    assertThat(near.call("echo", bytes("hi"))).asString().isEqualTo("hi");
    near.connect().send(ByteBuffer.allocate(4));
    assertThat(port.sockets.take().receive().remaining()).isEqualTo(4);
  }

  @Test
  void onlyAForwardProxyShouldGetItsPasswordAndItsRefusalShouldBeExplained() throws Exception {
    GatewayAddress far = GatewayAddress.of("gateway.test", 7);
    String login = "Proxy-Authorization: Basic bWU6cEBzcw==";
    int tunnel = tunnel(impostor(OK + "{}").port());
    dialer(Map.of("HTTPS_PROXY", "me:p%40ss@" + HOST + ":" + tunnel), far).files().manifest();
    assertThat(heads).hasSize(2);
    assertThat(heads.getFirst()).startsWith("CONNECT").contains(login);
    assertThat(heads.getLast()).doesNotContain(login);

    byte[] refusal = bytes("HTTP/1.1 407 No\r\nContent-Length: 0\r\n\r\n");
    int strict = accept(ServerSocketFactory.getDefault(), s -> s.getOutputStream().write(refusal));
    Dialer refused = dialer(Map.of("HTTPS_PROXY", "me:other@" + HOST + ":" + strict), far);
    assertThatThrownBy(refused::connect).hasMessageContaining("refuses the credentials");
    assertThatThrownBy(refused.files()::manifest).hasMessageContaining("refuses the credentials");
  }

  @Test
  void aSocksProxyThatIsNotRunningShouldBeBlamed() throws Exception {
    Map<String, String> variables = Map.of("ALL_PROXY", "socks5h://" + refusing());
    Dialer dialer = dialer(variables, GatewayAddress.of("gateway.test", 7));
    assertThatThrownBy(dialer::connect).hasMessageContaining("SOCKS proxy cannot be reached");
    assertThatThrownBy(dialer.files()::manifest)
        .hasMessageContaining("SOCKS proxy cannot be reached");
  }

  @Test
  void aConnectionShouldNeverBeUsedAgain() throws Exception {
    // This server keeps each connection open, but answers only its first request.
    Dialer dialer = dialer(Map.of(), impostor(OK + "{}"));
    dialer.files().manifest();
    dialer.files().manifest();
    assertThat(heads).hasSize(2);
  }

  @Test
  void aRedirectShouldNotBeFollowed() throws Exception {
    String redirect = "HTTP/1.1 302 Found\r\nLocation: /elsewhere\r\nContent-Length: 0\r\n\r\n";
    assertThatThrownBy(dialer(Map.of(), impostor(redirect)).files()::manifest)
        .hasMessageContaining("a proxy answered 302");
    assertThat(heads).hasSize(1);
  }

  @Test
  @Tag("nightly")
  void theTimeForAnAnswerShouldNotLimitItsBody() throws Exception {
    int slow =
        accept(
            port.invitations.tls().getServerSocketFactory(),
            socket -> {
              socket.getOutputStream().write(bytes(OK + "{"));
              Retries.sleep(Duration.ofSeconds(4));
              socket.getOutputStream().write(bytes("}"));
            });
    Invitation invitation = port.invitation.at(List.of(GatewayAddress.of(HOST, slow)));
    var timeouts =
        new HttpsDialer.Timeouts(Duration.ofHours(1), Duration.ofSeconds(3), Duration.ofHours(1));
    Dialer dialer = kept(new HttpsDialer(invitation, NetworkSettings.of(Map.of()), timeouts));
    assertThat(kept(dialer.files().open(TestPort.FILE, 0))).hasContent("{}");
  }

  @Test
  void aStalledDownloadShouldFail() throws Exception {
    Invitation invitation = port.invitation.at(List.of(impostor(OK + "{")));
    var quick =
        new HttpsDialer.Timeouts(Duration.ofHours(1), Duration.ofHours(1), Duration.ofMillis(100));
    Dialer dialer = kept(new HttpsDialer(invitation, NetworkSettings.of(Map.of()), quick));
    InputStream in = kept(dialer.files().open(TestPort.FILE, 0));
    assertThatThrownBy(in::readAllBytes).hasMessageContaining("stalled");
  }

  @Test
  void anInterruptShouldEndAStalledDownload() throws Exception {
    Invitation invitation = port.invitation.at(List.of(impostor(OK + "{")));
    Duration hour = Duration.ofHours(1);
    var patient = new HttpsDialer.Timeouts(hour, hour, hour);
    Dialer dialer = kept(new HttpsDialer(invitation, NetworkSettings.of(Map.of()), patient));
    InputStream in = kept(dialer.files().open(TestPort.FILE, 0));
    assertThat(in.read()).isEqualTo('{');
    FutureTask<Integer> reading = new FutureTask<>(in::read);
    Thread reader = Thread.ofPlatform().daemon().start(reading);
    await()
        .until(() ->
            Stream.of(reader.getStackTrace())
                .anyMatch(f -> f.getClassName().contains("SSLSocket")));
    reader.interrupt();
    assertThatThrownBy(reading::get).hasCauseInstanceOf(InterruptedIOException.class);
  }

  @Test
  void closingShouldEndItsSocketsAndDownloadsButNotThoseOfAnotherDialer() throws Exception {
    MessageSocket other = kept(port.dialer()).connect();
    MessageSocket otherThere = port.sockets.take();
    Dialer dialer = port.dialer();
    dialer.connect();
    InputStream in = kept(dialer.files().open(TestPort.ENDLESS, 0));
    dialer.close();
    assertThatThrownBy(port.sockets.take()::receive).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> in.skipNBytes(Long.MAX_VALUE)).isInstanceOf(IOException.class);
    assertThatThrownBy(dialer::connect).hasMessage("the connection was closed");
    other.send(ByteBuffer.allocate(1));
    assertThat(otherThere.receive().remaining()).isOne();
  }

  private Dialer dialer(Map<String, String> environment, GatewayAddress... addresses) {
    return kept(TestPort.dialer(port.invitation.at(List.of(addresses)), environment));
  }

  private <T extends AutoCloseable> T kept(T thing) {
    open.add(thing);
    return thing;
  }

  private GatewayAddress refusing() throws IOException {
    Socket bound = kept(new Socket());
    bound.bind(new InetSocketAddress(InetAddress.ofLiteral(HOST), 0));
    return GatewayAddress.of(HOST, bound.getLocalPort());
  }

  private GatewayAddress silent() throws IOException {
    return GatewayAddress.of(HOST, listen(ServerSocketFactory.getDefault()).getLocalPort());
  }

  private GatewayAddress stranger() throws IOException {
    return GatewayAddress.of(HOST, serve(Invitations.inMemory().tls(), OK + "{}"));
  }

  /** Has the gateway's certificate, and gives any answer. */
  private GatewayAddress impostor(String answer) throws IOException {
    return GatewayAddress.of(HOST, serve(port.invitations.tls(), answer));
  }

  private int serve(SSLContext tls, String answer) throws IOException {
    return accept(tls.getServerSocketFactory(), s -> s.getOutputStream().write(bytes(answer)));
  }

  /** A forward proxy that leads to one port, whatever is asked for. */
  private int tunnel(int to) throws IOException {
    return accept(
        ServerSocketFactory.getDefault(),
        near -> {
          Socket far = kept(new Socket(InetAddress.ofLiteral(HOST), to));
          near.getOutputStream().write(bytes("HTTP/1.1 200 OK\r\n\r\n"));
          inBackground(far, _ -> far.getInputStream().transferTo(near.getOutputStream()));
          near.getInputStream().transferTo(far.getOutputStream());
        });
  }

  private interface Use<T> {
    void of(T socket) throws IOException;
  }

  /** Records the head of each connection's first request. */
  private int accept(ServerSocketFactory factory, Use<Socket> afterHead) throws IOException {
    ServerSocket server = listen(factory);
    Use<Socket> answer =
        socket -> {
          StringBuilder head = new StringBuilder();
          while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
              return;
            }
            head.append((char) next);
          }
          heads.add(head.toString());
          afterHead.of(socket);
        };
    inBackground(
        server,
        _ -> {
          while (true) {
            inBackground(kept(server.accept()), answer);
          }
        });
    return server.getLocalPort();
  }

  private ServerSocket listen(ServerSocketFactory factory) throws IOException {
    return kept(factory.createServerSocket(0, 50, InetAddress.ofLiteral(HOST)));
  }

  private static <T> void inBackground(T socket, Use<T> use) {
    Thread.startVirtualThread(() -> {
      try {
        use.of(socket);
      } catch (IOException closed) {
        // The dialer has left, or the test is over.
      }
    });
  }
}
