package org.estafette.format.hub;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.estafette.format.download.Retries;

/**
 * A Hub on the loopback interface. It answers for files itself, as a mirror does, or redirects as
 * the Hub does: to itself for small files, and to a second server for weights and shards.
 */
public final class LocalHub implements AutoCloseable {
  public static final String TOKEN = "hf_secret";

  /** The Hub refuses it, whatever is asked for. */
  public static final String EXPIRED_TOKEN = "hf_expired_secret";

  /** What happens to a download of weights. */
  enum Fault {
    CUT,
    STALL,
    DAMAGE,
    BUSY,
    LIMITED,
    SLOW,
    SILENT,
    NO_RANGES
  }

  /** What may happen to any request. */
  public enum Trouble {
    NONE,
    UNAVAILABLE,
    TIMED_OUT,
    LIMITED,
    RESET,
    /** Half of the body comes. */
    CUT,
    /** A page about maintenance, with the status 200. */
    PAGE,
    /** A redirect to such a page, which stays when the trouble is over. */
    MOVED,
    FORBIDDEN
  }

  public record Request(String method, String path, Headers headers, boolean toStorage) {}

  private static final int PAGE = 1000;

  static {
    // Or each answer waits for a delayed ACK.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  /** Decides on each request, once it is among the {@link #requests}. */
  public volatile Function<Request, Trouble> trouble = _ -> Trouble.NONE;

  /** Raising it lets all signed addresses expire. */
  public final AtomicLong signature = new AtomicLong();

  public final List<Request> requests = new CopyOnWriteArrayList<>();
  final Queue<Fault> faults = new ConcurrentLinkedQueue<>();

  /** The bytes of files that it has sent. */
  public final AtomicLong sent = new AtomicLong();

  public final Set<String> gated = ConcurrentHashMap.newKeySet();

  /** Models that have become private. */
  final Set<String> hidden = ConcurrentHashMap.newKeySet();

  /** Headers that replace the true ones in what is said about weights. */
  final Map<String, String> lies = new ConcurrentHashMap<>();

  private final Map<String, String> commits = new ConcurrentHashMap<>();
  private final Map<String, Map<String, byte[]>> files = new ConcurrentHashMap<>();
  private final Map<String, String> properties = new HashMap<>();
  private final Duration usualDoubt = RangePatience.doubt;
  private final boolean redirects;
  private final HttpServer hub;
  private final HttpServer storage;

  public LocalHub(boolean redirects) throws IOException {
    this.redirects = redirects;
    this.hub = start(exchange -> answer(exchange, false));
    this.storage = start(exchange -> answer(exchange, true));
  }

  private static HttpServer start(HttpHandler handler) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", handler);
    server.start();
    return server;
  }

  private static String address(HttpServer server) {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  public String address() {
    return address(hub);
  }

  /** Makes this process use this Hub, and nothing of the user's, until it is closed. */
  public void use(Path home) {
    set("HF_ENDPOINT", address());
    set("HF_HOME", home.toString());
    set("HF_HUB_CACHE", home.resolve("hub").toString());
    set("HF_TOKEN", TOKEN);
    set("HF_HUB_OFFLINE", "0");
    set("no_proxy", "*");
    Stream.of("SSL_CERT_FILE", "SSL_CERT_DIR", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE")
        .forEach(v -> set(v, ""));
  }

  public void set(String variable, String value) {
    properties.put(variable, value);
    System.setProperty(variable, value);
  }

  /** Until it is closed, a few refusals of a range are believed, without a wait of minutes. */
  public void refuseForGood() {
    RangePatience.doubt = Duration.ZERO;
  }

  /** From now on its files are only given to those who have the {@link #TOKEN}. */
  public void gate(String repository) {
    gated.add(repository);
  }

  /**
   * Publishes the files of a folder under a branch or tag, and returns the new commit.
   *
   * @param repository begins with "datasets/" for a data set
   */
  public String publish(String repository, String revision, Path folder) throws IOException {
    Map<String, byte[]> content = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        content.put(
            folder.relativize(file).toString().replace('\\', '/'), Files.readAllBytes(file));
      }
    }
    return publish(repository, revision, content);
  }

  /** The same for contents by their paths. */
  public String publish(String repository, String revision, Map<String, byte[]> content) {
    String commit = hash("SHA-1", "commit " + files.size(), new byte[0]);
    files.put(commit, new TreeMap<>(content));
    commits.put(repository + "@" + revision, commit);
    commits.put(repository + "@" + commit, commit);
    return commit;
  }

  /** The names of the files that were downloaded since the last call. */
  public List<String> downloads() {
    List<String> names =
        requests.stream()
            .filter(r ->
                r.method().equals("GET")
                    && r.path().matches("/(?!stored/)(datasets/)?\\w+/[^/]+/resolve/.*"))
            .map(r -> r.path().substring(r.path().lastIndexOf('/') + 1))
            .toList();
    requests.clear();
    return names;
  }

  static String tag(String file, byte[] content) {
    return file.endsWith(".safetensors")
        ? hash("SHA-256", "", content)
        : hash("SHA-1", "blob " + content.length + "\0", content);
  }

  private static String hash(String algorithm, String prefix, byte[] content) {
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm);
      digest.update(prefix.getBytes(UTF_8));
      return HexFormat.of().formatHex(digest.digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  private void answer(HttpExchange x, boolean isStorage) throws IOException {
    String path = x.getRequestURI().getPath();
    Request request = new Request(x.getRequestMethod(), path, x.getRequestHeaders(), isStorage);
    requests.add(request);
    Trouble now = isStorage && !isSigned(x) ? Trouble.FORBIDDEN : trouble.apply(request);
    switch (path.equals("/maintenance") ? Trouble.PAGE : now) {
      case MOVED -> {
        x.getResponseHeaders().set("Location", "/maintenance");
        refuse(x, 302, "");
      }
      case NONE, CUT -> answer(x, path, isStorage, now == Trouble.CUT);
      case UNAVAILABLE -> refuse(x, 503, "");
      case TIMED_OUT -> refuse(x, 408, "");
      case FORBIDDEN -> refuse(x, 403, "");
      case RESET -> x.close();
      case PAGE -> body(x, "<html>Back soon</html>".getBytes(UTF_8), false);
      case LIMITED -> {
        x.getResponseHeaders().set("Retry-After", "1");
        refuse(x, 429, "");
      }
    }
  }

  /** As on the Hub, an address that was asked for with a range holds for that range alone. */
  private boolean isSigned(HttpExchange x) {
    String query = x.getRequestURI().getQuery();
    return query.equals(signed(null)) || query.equals(signed(x));
  }

  private String signed(HttpExchange x) {
    String range = x == null ? null : x.getRequestHeaders().getFirst("Range");
    return "signature=" + signature + (range == null ? "" : "&" + range);
  }

  private static void body(HttpExchange x, byte[] body, boolean cut) throws IOException {
    boolean head = x.getRequestMethod().equals("HEAD");
    x.sendResponseHeaders(200, head ? -1 : cut ? 0 : body.length);
    if (!head) {
      x.getResponseBody().write(body, 0, cut ? body.length / 2 : body.length);
    }
    x.close();
  }

  private static void tree(HttpExchange x, Map<String, byte[]> all, String folder, boolean cut)
      throws IOException {
    String query = x.getRequestURI().getQuery();
    int from = query.startsWith("cursor=") ? Integer.parseInt(query.substring(7)) : 0;
    var entries =
        all.entrySet().stream()
            .filter(file -> file.getKey().startsWith(folder))
            .map(f -> Map.of("type", "file", "path", f.getKey(), "size", f.getValue().length))
            .skip(from)
            .toList();
    if (entries.size() > PAGE) {
      x.getResponseHeaders().set("Link", "</?cursor=" + (from + PAGE) + ">; rel=\"next\"");
    }
    body(x, new ObjectMapper().writeValueAsBytes(entries.stream().limit(PAGE).toList()), cut);
  }

  private void answer(HttpExchange x, String path, boolean isStorage, boolean cut)
      throws IOException {
    boolean listing = path.startsWith("/api/");
    boolean redirected = path.startsWith("/stored/");
    String rest = path.replaceFirst("^/(api/(models/)?|stored/)?", "");
    String kind = rest.startsWith("datasets/") ? "datasets/" : "";
    String[] parts =
        rest.substring(kind.length()).split("/", listing && !rest.contains("/tree/") ? 4 : 5);
    String repository = kind + parts[0] + "/" + parts[1];
    String commit = commits.get(repository + "@" + parts[3]);
    if (("Bearer " + EXPIRED_TOKEN).equals(x.getRequestHeaders().getFirst("Authorization"))) {
      x.getResponseHeaders().set("X-Error-Message", "Invalid credentials: " + EXPIRED_TOKEN);
      refuse(x, 401, "");
    } else if (hidden.contains(repository)) {
      refuse(x, redirects ? 401 : 403, "RepoNotFound");
    } else if (commit == null) {
      boolean known = commits.containsKey(repository + "@main");
      refuse(x, known || !redirects ? 404 : 401, known ? "RevisionNotFound" : "RepoNotFound");
    } else if (listing && parts[2].equals("tree")) {
      tree(x, files.get(commit), parts.length == 4 ? "" : parts[4] + "/", cut);
    } else if (listing) {
      var siblings =
          files.get(commit).keySet().stream().limit(PAGE).map(f -> Map.of("rfilename", f)).toList();
      byte[] json =
          new ObjectMapper()
              .writeValueAsBytes(
                  Map.of(
                      "sha",
                      commit,
                      "siblings",
                      siblings,
                      "gated",
                      gated.contains(repository) ? "manual" : false));
      body(x, json, cut);
    } else if (gated.contains(repository)
        && !isStorage
        && !("Bearer " + TOKEN).equals(x.getRequestHeaders().getFirst("Authorization"))) {
      refuse(x, 401, "GatedRepo");
    } else if (!files.get(commit).containsKey(parts[4])) {
      refuse(x, 404, "EntryNotFound");
    } else {
      file(x, parts[4], files.get(commit).get(parts[4]), redirected, cut);
    }
  }

  private void refuse(HttpExchange x, int status, String code) throws IOException {
    if (redirects) {
      x.getResponseHeaders().set("X-Error-Code", code);
    }
    x.sendResponseHeaders(status, -1);
    x.close();
  }

  private void file(HttpExchange x, String name, byte[] content, boolean redirected, boolean cut)
      throws IOException {
    Headers headers = x.getResponseHeaders();
    boolean large = name.endsWith(".safetensors") || name.contains("shard");
    String tag = '"' + tag(name, content) + '"';
    boolean redirect = redirects && !redirected;
    if (redirect) {
      String path = "/stored" + x.getRequestURI().getRawPath();
      headers.set("Location", large ? address(storage) + path + "?" + signed(x) : path);
      if (large) {
        headers.set("X-Linked-Etag", tag);
        headers.set("X-Linked-Size", String.valueOf(content.length));
      }
    } else if (x.getRequestMethod().equals("HEAD")) {
      headers.set("ETag", large && redirects ? "\"of-the-storage\"" : tag);
      headers.set("Content-Length", String.valueOf(content.length));
    } else {
      send(x, content.clone(), cut ? Fault.CUT : large ? faults.poll() : null);
      return;
    }
    if (large) {
      lies.forEach(headers::set);
    }
    x.sendResponseHeaders(redirect ? (large ? 302 : 307) : 200, -1);
    x.close();
  }

  private void send(HttpExchange x, byte[] content, Fault fault) throws IOException {
    if (fault == Fault.SILENT) {
      return;
    }
    if (fault == Fault.LIMITED) {
      x.getResponseHeaders().set("RateLimit", "\"resolvers\";r=0;t=1");
    }
    if (fault == Fault.BUSY || fault == Fault.LIMITED) {
      refuse(x, 429, "");
      return;
    }
    String range = fault == Fault.NO_RANGES ? null : x.getRequestHeaders().getFirst("Range");
    String[] ends =
        range == null ? new String[] {"0", ""} : range.substring("bytes=".length()).split("-", -1);
    int from = Integer.parseInt(ends[0]);
    int length =
        (ends[1].isEmpty()
                ? content.length
                : Math.min(content.length, Integer.parseInt(ends[1]) + 1))
            - from;
    sent.addAndGet(fault == Fault.CUT ? length / 2 : length);
    if (range != null) {
      x.getResponseHeaders()
          .set("Content-Range", "bytes " + from + "-" + (from + length - 1) + "/" + content.length);
    }
    if (fault == Fault.DAMAGE) {
      content[content.length - 1] ^= 1;
    }
    // Without a length, half of the file looks like a whole answer.
    x.sendResponseHeaders(range == null ? 200 : 206, fault == Fault.CUT ? 0 : length);
    for (int i = 0; fault == Fault.SLOW && i < 20; i++, from++, length--) {
      x.getResponseBody().write(content[from]);
      x.getResponseBody().flush();
      Retries.sleep(Duration.ofMillis(100));
    }
    boolean half = fault == Fault.CUT || fault == Fault.STALL;
    x.getResponseBody().write(content, from, half ? length / 2 : length);
    x.getResponseBody().flush();
    if (fault != Fault.STALL) {
      x.close();
    }
  }

  /** From now on it cannot be reached. */
  public void stop() {
    hub.stop(0);
    storage.stop(0);
  }

  @Override
  public void close() {
    stop();
    RangePatience.doubt = usualDoubt;
    properties.keySet().forEach(System::clearProperty);
  }
}
