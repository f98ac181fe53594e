package org.estafette.format.hub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.estafette.format.ModelFileException;
import org.estafette.format.hub.LocalHub.Fault;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;
import org.estafette.platform.SystemProxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Names, transfers and the cache, against a mirror and against a Hub that redirects. */
@Timeout(120)
final class HubTest {
  private static final String WEIGHTS = "model.safetensors";

  @TempDir Path dir;
  private final byte[] weights = new byte[40_000];
  private final Map<String, String> variables = new HashMap<>();
  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
  private LocalHub server;
  private String commit;

  private void serve(boolean redirects) throws IOException {
    new Random(1).nextBytes(weights);
    Path folder = Files.createDirectories(dir.resolve("published"));
    Files.write(folder.resolve(WEIGHTS), weights);
    Files.writeString(folder.resolve("config.json"), "{}\n");
    server = new LocalHub(redirects);
    commit = server.publish("org/tiny", "main", folder);
    variables.put("HF_ENDPOINT", server.address() + "/");
    variables.put("HF_HOME", dir.resolve("home").toString());
    variables.put("no_proxy", "127.0.0.1");
  }

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
    }
  }

  private HubSettings settings() {
    return new HubSettings(variables::get);
  }

  private Snapshot fetch(String name) throws IOException {
    return new Hub(settings(), new PrintStream(screen, true, UTF_8))
        .fetch(
            HubName.of(Path.of(name)),
            snapshot -> {
              snapshot.fetchPresent(List.of("config.json", "absent.json"));
              snapshot.fetch(List.of(WEIGHTS));
            });
  }

  private void assertFetched() throws IOException {
    assertThat(fetch("org/tiny").folder().resolve(WEIGHTS)).hasBinaryContent(weights);
  }

  private void assertRefused(String name, String... message) {
    assertThatThrownBy(() -> fetch(name))
        .isInstanceOf(ModelFileException.class)
        .hasMessageContainingAll(message)
        .hasMessageNotContaining("secret");
  }

  private Path cached(String path) {
    return dir.resolve("home/hub/models--org--tiny").resolve(path);
  }

  private String tag() {
    return LocalHub.tag(WEIGHTS, weights);
  }

  private List<String> ranges() {
    return server.requests.stream()
        .filter(r -> r.toStorage() && r.method().equals("GET"))
        .map(r -> String.valueOf(r.headers().getFirst("Range")))
        .toList();
  }

  @Test
  void onlyAPathThatDoesNotExistShouldBeAName() {
    assertThat(HubName.of(Path.of("org/a.b-c@refs/pr/1")))
        .isEqualTo(new HubName("org/a.b-c", "refs/pr/1", false));
    assertThat(HubName.of(Path.of("gpt2")).qualified()).isEqualTo("openai-community/gpt2");
    String existing = Files.exists(Path.of("src/main")) ? "src/main" : "formats/src";
    assertThat(
            List.of(
                existing,
                "",
                "word",
                "./a/b",
                "/a/b",
                "a/b/c",
                "../a",
                "a/b@../../x",
                "a/b@",
                "a--b/c",
                "a/tokenizer.json",
                "a b/c"))
        .allSatisfy(path -> assertThat(HubName.of(Path.of(path))).isNull());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cacheShouldHaveTheLayoutOfPythonsAndAnswerForACommitAlone(boolean redirects)
      throws IOException {
    serve(redirects);
    Snapshot snapshot = fetch("org/tiny");
    assertThat(snapshot.name()).hasToString("org/tiny@" + commit);
    assertThat(snapshot.folder()).isEqualTo(cached("snapshots/" + commit));
    assertThat(Files.readString(cached("refs/main"))).isEqualTo(commit);
    assertThat(Files.readSymbolicLink(snapshot.folder().resolve(WEIGHTS)))
        .isEqualTo(Path.of("../../blobs", tag()));
    // As `git hash-object` prints it.
    assertThat(cached("blobs/0967ef424bce6791893e9a57bb952f80fd536e93")).hasContent("{}");
    assertThat(cached(".no_exist/" + commit + "/absent.json")).isEmptyFile();
    assertThat(screen.toString(UTF_8)).contains("org/tiny: model.safetensors, 40 kB");
    assertThat(server.downloads()).containsExactly("config.json", WEIGHTS);
    fetch("org/tiny@" + commit);
    assertThat(server.requests).isEmpty();

    Files.writeString(dir.resolve("published/config.json"), "{ }");
    String next = server.publish("org/tiny", "refs/pr/1", dir.resolve("published"));
    assertThat(fetch("org/tiny@refs/pr/1").name().revision()).isEqualTo(next);
    assertThat(server.downloads()).containsExactly("config.json");
  }

  @Test
  void storedTokenShouldOpenAGatedModelAndGoToNoOtherHost() throws IOException {
    serve(true);
    server.gated.add("org/tiny");
    assertRefused("org/tiny", "is gated", server.address() + "/org/tiny", "set HF_TOKEN");
    Files.writeString(dir.resolve("home/token"), LocalHub.TOKEN + "\r\n");
    variables.put("HF_TOKEN", "hf_other_secret");
    assertRefused("org/tiny", "is gated", "your token");
    variables.put("HF_TOKEN", "hf_secret\nmore");
    assertRefused("org/tiny", "HF_TOKEN has spaces");
    variables.remove("HF_TOKEN");
    assertFetched();
    assertThat(server.requests)
        .filteredOn(LocalHub.Request::toStorage)
        .isNotEmpty()
        .noneMatch(r -> r.headers().containsKey("Authorization"));
    assertThat(screen.toString(UTF_8)).doesNotContain(LocalHub.TOKEN);
  }

  @Test
  void expiredTokenShouldNotKeepAPublicModelAway() throws IOException {
    serve(true);
    variables.put("HF_TOKEN", LocalHub.EXPIRED_TOKEN);
    assertFetched();
    assertThat(screen.toString(UTF_8))
        .containsOnlyOnce("refuses your token (status 401 \"Invalid credentials")
        .doesNotContain("secret");
    assertThat(server.requests)
        .filteredOn(r -> r.headers().containsKey("Authorization"))
        .hasSize(1);
  }

  @Test
  void expiredTokenShouldBeBlamedForAModelThatNeedsOne() throws IOException {
    serve(true);
    variables.put("HF_TOKEN", LocalHub.EXPIRED_TOKEN);
    server.gated.add("org/tiny");
    assertRefused("org/tiny", "refuses your token", "is gated", "a valid token");
    server.hidden.add("org/tiny");
    assertRefused("org/tiny", "org/tiny: " + server.address() + " refuses your token", "Invalid");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cacheShouldServeWithANoticeIfTheHubRefuses(boolean redirects) throws IOException {
    serve(redirects);
    assertFetched();
    server.hidden.add("org/tiny");
    variables.put("HF_TOKEN", redirects ? LocalHub.EXPIRED_TOKEN : "");
    assertFetched();
    assertThat(screen.toString(UTF_8))
        .contains(redirects ? "refuses your token" : "answers 403", commit + " comes from the");
    Files.delete(cached("snapshots/" + commit + "/" + WEIGHTS));
    assertRefused("org/tiny", "private");
  }

  @Test
  void downloadShouldWaitAsLongAsTheRateLimitLasts() throws IOException {
    serve(false);
    server.faults.add(Fault.LIMITED);
    assertFetched();
    assertThat(screen.toString(UTF_8)).contains("token in HF_TOKEN", "trying again in 1 s");
  }

  /** From JDK 26 on, a timeout on the request would cut the slow answer. */
  @Test
  @Tag("nightly")
  void timeoutShouldEndASilenceButNotASlowDownload() throws IOException {
    serve(true);
    variables.put("HF_HUB_DOWNLOAD_TIMEOUT", "1");
    server.faults.addAll(List.of(Fault.SILENT, Fault.SLOW));
    assertFetched();
    assertThat(screen.toString(UTF_8)).contains("no answer in time");
    assertThat(ranges()).containsExactly("null", "null");
  }

  @Test
  void cacheShouldHaveNoSymbolicLinksIfTheyAreDisabled() throws IOException {
    serve(false);
    variables.put("HF_HUB_DISABLE_SYMLINKS", "1");
    assertFetched();
    assertThat(Files.isSymbolicLink(cached("snapshots/" + commit + "/" + WEIGHTS))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void misspeltNamesAndRevisionsShouldBeCalledSo(boolean redirects) throws IOException {
    serve(redirects);
    assertRefused("org/tyni", "org/tyni: there is no such folder", "spelling", "private");
    assertRefused("org/tiny@v9", redirects ? "no revision v9" : "no such model or revision");
    assertThat(dir.resolve("home")).doesNotExist();
  }

  @Test
  void downloadShouldContinueAfterACutAStallAndARefusal() throws IOException {
    serve(true);
    variables.put("HF_HUB_DOWNLOAD_TIMEOUT", "1");
    server.faults.addAll(List.of(Fault.CUT, Fault.STALL, Fault.BUSY));
    assertFetched();
    assertThat(ranges()).containsSubsequence("null", "bytes=20000-", "bytes=30000-");
    assertThat(screen.toString(UTF_8)).contains("ended early", "stalled", "429");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void downloadOfAnEarlierCommandShouldBeCompleted(boolean ranges) throws IOException {
    serve(true);
    Files.createDirectories(cached("blobs"));
    Files.write(cached("blobs/" + tag() + ".incomplete"), Arrays.copyOf(weights, 123));
    if (!ranges) {
      server.faults.add(Fault.NO_RANGES);
    }
    assertFetched();
    assertThat(ranges()).containsExactly("bytes=123-");
  }

  @Test
  void damagedFileShouldNeverEnterTheCache() throws IOException {
    serve(false);
    server.faults.addAll(List.of(Fault.DAMAGE, Fault.DAMAGE, Fault.DAMAGE));
    assertRefused("org/tiny", WEIGHTS + " arrived damaged", "expected " + tag());
    assertThat(cached("blobs")).isDirectoryNotContaining("glob:**/" + tag() + "*");
    assertThat(cached("refs/main")).doesNotExist();
    assertFetched();
  }

  @Test
  void fileShouldBeRefusedIfItsTagIsNoHashOrTheDiskIsTooSmall() throws IOException {
    serve(true);
    server.lies.put("X-Linked-Etag", "\"../../elsewhere\"");
    assertRefused("org/tiny", "no hash");
    server.lies.clear();
    server.lies.put("X-Linked-Size", "9000000000000000");
    assertRefused("org/tiny", "needs 9,000,000.0 GB", "HF_HUB_CACHE");
    assertThat(screen.toString(UTF_8)).contains(WEIGHTS + " has more than 50 GB", "hf download");
    assertThat(server.downloads()).doesNotContain(WEIGHTS);
  }

  @Test
  void cacheShouldServeOfflineAndWithANoticeIfTheHubIsGone() throws IOException {
    serve(false);
    assertFetched();
    server.requests.clear();
    variables.put("HF_HUB_OFFLINE", "True");
    assertFetched();
    assertRefused("org/other", "has no such model", "HF_HUB_OFFLINE");
    assertThat(server.requests).isEmpty();
    variables.remove("HF_HUB_OFFLINE");
    server.stop();
    assertFetched();
    assertThat(screen.toString(UTF_8)).contains("cannot be reached", commit + " comes from the");
    Files.delete(cached("snapshots/" + commit + "/" + WEIGHTS));
    assertRefused("org/tiny", "lacks " + WEIGHTS, "cannot be reached");
  }

  @Test
  @SuppressWarnings("try")
  void secondProgramShouldWaitForTheFirstAndUseItsFile() throws Exception {
    serve(false);
    Path lock = dir.resolve("home/hub/.locks/models--org--tiny/" + tag() + ".lock");
    Files.createDirectories(lock.getParent());
    FutureTask<Snapshot> second = new FutureTask<>(() -> fetch("org/tiny"));
    try (Flock first = Platform.current().files().tryLock(Files.createFile(lock))) {
      Thread.ofVirtual().start(second);
      while (!screen.toString(UTF_8).contains("waiting") && !second.isDone()) {
        Thread.sleep(10);
      }
      Files.write(cached("blobs/" + tag()), weights);
    }
    assertThat(second.get().folder().resolve(WEIGHTS)).hasBinaryContent(weights);
    assertThat(server.downloads()).containsExactly("config.json");
  }

  @Test
  void proxyShouldGetTheRequestsAndItsPassword() throws IOException {
    serve(false);
    // The server acts as its own proxy; nothing listens at the endpoint.
    try (LocalHub gone = new LocalHub(false)) {
      variables.put("HF_ENDPOINT", gone.address());
    }
    variables.remove("no_proxy");
    variables.put("HTTP_PROXY", server.address().replace("//", "//me:p%40ss@"));
    assertFetched();
    assertThat(server.requests)
        .allMatch(r -> "Basic bWU6cEBzcw==".equals(r.headers().getFirst("Proxy-Authorization")));
    variables.put("http_proxy", "ftp://me:secret@proxy.test");
    assertRefused("org/tiny", "HTTP_PROXY", "expected http://");
  }

  @ParameterizedTest
  @CsvSource({"socks5h, hub.test", "SOCKS5, 127.0.0.1", "socks, hub.test"})
  void socksProxyShouldCarryTheDownload(String scheme, String host) throws IOException {
    serve(false);
    int port = URI.create(server.address()).getPort();
    try (LocalSocks socks = new LocalSocks(port)) {
      socks.login = "me:p@ß";
      variables.remove("no_proxy");
      variables.put("HF_ENDPOINT", "http://" + host + ":" + port);
      variables.put("ALL_PROXY", scheme + "://me:p%40%C3%9F@" + socks.address());
      assertFetched();
      assertThat(socks.targets).containsOnly(host + ":" + port);
      assertThat(server.requests).noneMatch(r -> r.headers().containsKey("Proxy-Authorization"));
    }
  }

  @Test
  void failingSocksProxyShouldBeExplainedAndBypassedOnlyOnTheLocalNetwork() throws IOException {
    serve(false);
    try (LocalSocks socks = new LocalSocks(URI.create(server.address()).getPort())) {
      socks.login = "me:other";
      variables.remove("no_proxy");
      variables.put("ALL_PROXY", "socks5h://me:secret@" + socks.address());
      assertFetched();
      variables.put("HF_ENDPOINT", "http://hub.test");
      assertRefused("org/other", "through the proxy " + socks.address(), "refuses the credentials");
      variables.put("ALL_PROXY", "socks4://" + socks.address());
      assertRefused("org/other", "ALL_PROXY is socks4://", "with socks5");
    }
  }

  @Test
  void onlyTheLocalNetworkShouldHaveAWayAroundASocksProxy() {
    variables.put("ALL_PROXY", "socks5://proxy.test");
    Proxies proxies = new Proxies(settings());
    for (String host : List.of("192.168.1.7", "[fd00::1]", "desktop", "desktop.local")) {
      assertThat(proxies.select(URI.create("https://" + host)))
          .as(host)
          .extracting(Proxy::type)
          .containsExactly(Proxy.Type.SOCKS, Proxy.Type.DIRECT);
    }
    for (String host : List.of("203.0.113.7", "[2001:db8::1]", "hub.test", "10.hub.test")) {
      assertThat(proxies.select(URI.create("https://" + host)))
          .as(host)
          .extracting(Proxy::type)
          .containsExactly(Proxy.Type.SOCKS);
    }
  }

  @Test
  void aSocksPasswordShouldGoOnlyToItsProxyAndLeaveTheProgramsOwnLogins() {
    Authenticator before = Authenticator.getDefault();
    try {
      Authenticator.setDefault(
          new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
              return new PasswordAuthentication("program", new char[0]);
            }
          });
      variables.put("ALL_PROXY", "socks5://me:secret@proxy.test:7");
      var _ = new Proxies(settings()).select(URI.create("https://hub.test"));
      assertThat(user("SOCKS5", 7)).isEqualTo("me");
      assertThat(List.of(user("SOCKS5", 8), user("http", 7))).containsOnly("program");
    } finally {
      Authenticator.setDefault(before);
    }
  }

  private static String user(String protocol, int port) {
    return Authenticator.requestPasswordAuthentication("proxy.test", null, port, protocol, "", null)
        .getUserName();
  }

  @Test
  void noProxyShouldMatchRangesOfAddresses() throws IOException {
    variables.put("ALL_PROXY", "proxy.test:3128");
    variables.put("no_proxy", "10.0.0.0/8,172.16.0.0/12, fd00::/8,0:0::1,11.0.0.0/33,end.test.");
    Proxies proxies = new Proxies(settings());
    for (String host :
        List.of("10.1.2.3:7", "172.31.255.255", "[fd12::1]:7", "[::1]", "a.end.test")) {
      assertThat(proxies.of(URI.create("https://" + host))).as(host).isNull();
    }
    for (String host : List.of("11.0.0.0", "172.32.0.0", "[fc00::1]", "[a00::]", "10.hub.test")) {
      assertThat(proxies.of(URI.create("https://" + host))).as(host).isNotNull();
    }
  }

  @Test
  void theSystemsProxyShouldCountUnlessAVariableNamesOne() throws IOException {
    SystemProxy system = new SystemProxy("system.test:1", List.of("*.inner.test", "169.254/16"));
    URI hub = URI.create("https://hub.test");
    Proxies proxies = new Proxies(settings().with(system));
    assertThat(proxies.of(hub)).hasToString("http://system.test:1");
    assertThat(proxies.of(URI.create("https://a.inner.test"))).isNull();
    variables.put("HTTPS_PROXY", "proxy.test:2");
    assertThat(new Proxies(settings().with(system)).of(hub)).hasToString("http://proxy.test:2");
  }

  @Test
  void noProxyShouldMatchWholeLabelsAndPorts() throws IOException {
    variables.put("HTTPS_PROXY", "proxy.test:3128");
    variables.put("NO_PROXY", "hub.test, .inner.test,port.test:8443");
    Proxies proxies = new Proxies(settings());
    for (String host : List.of("hub.test", "a.hub.test", "a.inner.test", "port.test:8443")) {
      assertThat(proxies.of(URI.create("https://" + host))).as(host).isNull();
    }
    for (String host : List.of("myhub.test", "port.test")) {
      assertThat(proxies.of(URI.create("https://" + host))).hasToString("http://proxy.test:3128");
    }
  }

  @Test
  void cacheShouldBeWhereTheMostSpecificVariableSays() {
    variables.put("HOME", "/h");
    assertThat(settings().cache()).hasToString("/h/.cache/huggingface/hub");
    variables.put("XDG_CACHE_HOME", "/x");
    assertThat(settings().cache()).hasToString("/x/huggingface/hub");
    variables.put("HF_HOME", "~/hf");
    assertThat(settings().cache()).hasToString("/h/hf/hub");
    variables.put("HF_HOME", "$HOME/a${XDG_CACHE_HOME}/$UNSET");
    assertThat(settings().cache()).hasToString("/h/a/x/$UNSET/hub");
    variables.put("HF_HUB_CACHE", "/c");
    assertThat(settings().cache()).hasToString("/c");
  }
}
