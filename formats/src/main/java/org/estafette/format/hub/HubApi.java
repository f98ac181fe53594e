package org.estafette.format.hub;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.CharConversionException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.commons.io.function.IOFunction;
import org.estafette.format.ModelFileException;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.HubHttp.Answer;
import org.estafette.format.hub.TransferException.Reach;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** What the Hub is asked about a model, and what its refusals mean. */
final class HubApi implements AutoCloseable {
  private static final int MAX_LISTING_BYTES = 1 << 26;
  private static final String RENEW = "put a valid token into HF_TOKEN, or run `hf auth login`";

  /** From this many names on, the Hub may have cut a listing. */
  private static final int LONG_LISTING = 1000;

  /** For how long a mirror is asked for a list of files that it may not have. */
  private static final Duration FOR_UNKNOWN_ROUTE = Duration.ofSeconds(10);

  private final HubSettings settings;
  private final Duration patience;
  private final Consumer<Notice> notices;

  /** Made at the first request, since a model in the cache needs none. */
  private @Nullable HubHttp http;

  /** What the Hub has answered to the user's token; empty if it has not refused it. */
  private volatile String tokenRefusal = "";

  /** Whether a request has reached a host, so that this machine is known to have a network. */
  private volatile boolean hasNetwork;

  /** The latest answer that has asked for a pause, which holds for all threads. */
  private volatile @Nullable Pause pause;

  /**
   * @param end by {@link System#nanoTime}
   */
  private record Pause(String reason, long end) {}

  /** A revision's commit, some or all of its files, and whether users must accept terms. */
  record Listing(String commit, Set<String> files, boolean gated) {
    /** Whether it is so short that the Hub cannot have cut it. */
    boolean isWhole() {
      return !files.isEmpty() && files.size() < LONG_LISTING;
    }
  }

  /**
   * @param patience for how long a request is repeated
   */
  HubApi(HubSettings settings, Duration patience, Consumer<Notice> notices) {
    this.settings = settings;
    this.patience = patience;
    this.notices = notices;
  }

  private synchronized HubHttp http() throws IOException {
    if (http == null) {
      http = new HubHttp(settings);
    }
    return http;
  }

  /** Waits through any outage, unless this machine seems to have no network. */
  Retries retries() {
    return new Retries(patience(patience, Reach.NOWHERE));
  }

  private Retries.Patience patience(Duration limit, Reach least) {
    boolean brief = limit.equals(HubPatience.BRIEF);
    HubPatience usual = new HubPatience(limit, brief ? Reach.SERVER : least, notices);
    return (failure, failures, failingFor) -> {
      if (!hasNetwork && failure instanceof TransferException e && e.isOfUnknownHost()) {
        throw failure;
      }
      return usual.after(failure, failures, failingFor);
    };
  }

  private Answer send(String method, URI address, String range, Duration timeout)
      throws IOException {
    Pause asked = pause;
    long left = asked == null ? 0 : asked.end() - System.nanoTime();
    if (asked != null && left > 0) {
      throw new TransferException(asked.reason(), Reach.SERVER, Duration.ofNanos(left), null);
    }
    try {
      Answer answer = sendWithOrWithoutToken(method, address, range, timeout);
      hasNetwork = true;
      return answer;
    } catch (TransferException e) {
      if (e.reached(Reach.HOST)) {
        hasNetwork = true;
      }
      if (e.pause().isPositive()) {
        pause = new Pause(String.valueOf(e.getMessage()), System.nanoTime() + e.pause().toNanos());
      }
      throw e;
    }
  }

  /** The Hub refuses a token that has expired even for a public model, which needs none. */
  private Answer sendWithOrWithoutToken(String method, URI address, String range, Duration timeout)
      throws IOException {
    HubHttp withToken = http();
    Answer first = withToken.send(method, address, range, timeout);
    if (first.status() != 401 || !first.fromHub() || !withToken.hasToken()) {
      return first;
    }
    first.close();
    Answer second = withToken.anonymous().send(method, address, range, timeout);
    boolean served = second.status() < 300;
    if (!served && !first.header("X-Error-Code").isEmpty()) {
      second.close();
      return first; // It is about the model, and says nothing against the token.
    }
    tokenRefusal =
        withToken.endpoint() + " refuses your token (status " + withToken.status(first) + ")";
    if (served) {
      dropToken();
    }
    return second;
  }

  private synchronized void dropToken() throws IOException {
    if (http().hasToken()) {
      http = http().anonymous();
      notices.accept(Notice.note(tokenRefusal + ", so Estafette goes on without it; " + RENEW));
    }
  }

  private Answer ask(String method, URI address) throws IOException {
    return send(method, address, "", settings.answerTimeout());
  }

  /**
   * How far a first request must get to be repeated. A misspelt path is taken for a name, and must
   * not keep a machine without a network waiting.
   */
  static Reach worthWaiting(HubName name) {
    return name.dataSet() ? Reach.HOST : Reach.SERVER;
  }

  /**
   * Lists a revision.
   *
   * @param patient false if the cache may stand in for the Hub
   * @throws TransferException if it cannot be reached
   */
  Listing list(HubName name, boolean patient) throws IOException {
    return new Retries(patience(patient ? patience : HubPatience.BRIEF, worthWaiting(name)))
        .get(() -> listOnce(name));
  }

  private Listing listOnce(HubName name) throws IOException {
    String revision = URLEncoder.encode(name.revision(), StandardCharsets.UTF_8);
    try (Answer answer = ask("GET", URI.create(api(name) + "/revision/" + revision))) {
      if (answer.status() != 200) {
        throw refusal(name, null, answer);
      }
      return listing(http().endpoint(), name, answer.body().readNBytes(MAX_LISTING_BYTES));
    }
  }

  private String api(HubName name) throws IOException {
    return http().endpoint() + (name.dataSet() ? "/api/" : "/api/models/") + name.qualified();
  }

  /**
   * The files below a folder, with those that a listing has left out. This may take many requests.
   *
   * @param folder empty, or with a slash at its end
   * @return their sizes by their paths, with −1 if the Hub does not tell
   */
  Map<String, Long> files(HubName pinned, Listing listing, String folder) throws IOException {
    Map<String, Long> all = new TreeMap<>();
    listing.files().stream().filter(file -> file.startsWith(folder)).forEach(f -> all.put(f, -1L));
    if (listing.isWhole()) {
      return all;
    }
    Optional<Map<String, Long>> tree = sizes(pinned, folder);
    if (tree.isEmpty()) {
      int listed = listing.files().size();
      String problem =
          http().endpoint() + " gives no full list of the files of " + pinned.repository();
      if (listed == 0) {
        throw new TransferException(problem, Reach.BARRED, Duration.ZERO, null);
      }
      notices.accept(
          Notice.caution(problem + ", which may have more than the " + listed + " that it names"));
    }
    tree.ifPresent(all::putAll);
    return all;
  }

  /** As {@link HubTree#sizes}, for a folder that is empty or ends with a slash. */
  Optional<Map<String, Long>> sizes(HubName pinned, String folder) throws IOException {
    while (true) {
      Optional<Map<String, Long>> sizes = tree(pinned, folder);
      try {
        if (sizes.isEmpty()) {
          listOnce(pinned); // A server has no such list only if it answers otherwise.
        }
        return sizes;
      } catch (TransferException e) {
        retries().get(() -> listOnce(pinned));
      }
    }
  }

  private Optional<Map<String, Long>> tree(HubName pinned, String folder) throws IOException {
    String below = folder.isEmpty() ? "" : "/" + encoded(folder.replaceFirst("/$", ""));
    String tree = api(pinned) + "/tree/" + pinned.revision() + below;
    boolean[] begun = {false};
    IOFunction<URI, Answer> server =
        address -> {
          Answer answer = ask("GET", address);
          begun[0] = true;
          return answer;
        };
    // A mirror may fail on a route that it does not know.
    boolean mayLack = settings.isMirror() && !patience.equals(HubPatience.BRIEF);
    Predicate<IOException> showsLack =
        e -> mayLack && !begun[0] && e instanceof TransferException t && t.pause().isZero();
    Retries.Patience usual = patience(patience, Reach.NOWHERE);
    Retries retries =
        new Retries((failure, failures, failingFor) -> {
          Duration wait = failingFor.plus(HubPatience.pause(failure, failures));
          if (showsLack.test(failure) && wait.compareTo(FOR_UNKNOWN_ROUTE) > 0) {
            throw failure;
          }
          return usual.after(failure, failures, failingFor);
        });
    try {
      return new HubTree(server, tree, retries).sizes();
    } catch (TransferException e) {
      if (!showsLack.test(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  static Listing listing(URI hub, HubName name, byte[] body) throws IOException {
    // A network's login page, for example, which is as good as no answer.
    String other = hub + " answers with something other than the model's files";
    if (body.length == 0) {
      throw new TransferException(other, null);
    }
    JsonNode json;
    try {
      json = new ObjectMapper().readTree(body);
    } catch (JsonProcessingException | CharConversionException e) {
      boolean cut = body[0] == '{';
      throw new TransferException(other, cut ? Reach.SERVER : Reach.NOWHERE, Duration.ZERO, e);
    }
    String commit = json.path("sha").asText();
    if (!HubName.isCommit(commit) || (name.isPinned() && !commit.equals(name.revision()))) {
      throw new TransferException(other, Reach.NOWHERE, Duration.ZERO, null);
    }
    Set<String> files = new HashSet<>();
    json.path("siblings").forEach(file -> files.add(file.path("rfilename").asText()));
    return new Listing(commit, files, !json.path("gated").asText("false").equals("false"));
  }

  /** Whether a commit has a file that its listing may have left out. */
  boolean has(HubName pinned, String file) throws IOException {
    return head(pinned, file, Set.of(200, 404)).status() == 200;
  }

  /** Asks for the hash and size of a file. */
  RemoteFile describe(HubName pinned, String file) throws IOException {
    Answer answer = head(pinned, file, Set.of(200));
    String tag = answer.tag().replaceFirst("^W/", "").replace("\"", "");
    String linked = answer.header("X-Linked-Size");
    String size = linked.isEmpty() ? answer.header("Content-Length") : linked;
    if (!RemoteFile.isTag(tag) || !size.matches("[0-9]{1,16}")) {
      throw ModelFileException.formatted(
          "%s: %s gives no hash or no size of %s, so it could not be checked (expected the Hub's"
              + " ETag and Content-Length)",
          pinned, http().endpoint(), file);
    }
    return new RemoteFile(file, tag, Long.parseLong(size));
  }

  /** The headers of a file, whose status is one of those that are accepted. */
  private Answer head(HubName pinned, String file, Set<Integer> accepted) throws IOException {
    return retries()
        .get(() -> {
          try (Answer answer = ask("HEAD", address(pinned, file))) {
            if (!accepted.contains(answer.status())) {
              throw refusalOfFile(pinned, file, answer);
            }
            return answer;
          }
        });
  }

  /** A file's content from some byte on (status 206), or all of it (200). */
  Answer open(HubName pinned, String file, long from) throws IOException {
    Answer answer =
        send("GET", address(pinned, file), HubHttp.rangeFrom(from), settings.downloadTimeout());
    if (answer.hasContent()) {
      return answer;
    }
    answer.close();
    throw refusalOfFile(pinned, file, answer);
  }

  /**
   * An address that serves any range of a file for a while; null if the Hub gives none. It is asked
   * without a range, since its signature would hold for that range alone.
   */
  @Nullable URI locate(HubName pinned, String file) throws IOException {
    try (Answer answer = ask("HEAD", address(pinned, file))) {
      return answer.status() == 200 ? answer.address() : null;
    }
  }

  /** Asks once for the bytes from one offset to just before another. */
  Answer range(URI address, long from, long to) throws IOException {
    return send("GET", address, "bytes=" + from + "-" + (to - 1), settings.downloadTimeout());
  }

  URI address(HubName pinned, String file) throws IOException {
    String folder = "/" + pinned.qualified() + "/resolve/" + pinned.revision() + "/";
    return URI.create(http().endpoint() + folder + encoded(file));
  }

  private static String encoded(String path) {
    return URLEncoder.encode(path, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/");
  }

  /** Why an answer has no content. */
  IOException refusalOfFile(HubName pinned, String file, Answer answer) throws IOException {
    if (answer.address().equals(address(pinned, file))
        || !answer.header("X-Error-Code").isEmpty()) {
      return refusal(pinned, file, answer);
    }
    // A signed address may have expired, and the next attempt gets a new one.
    String host = "the host that stores it, " + HubHttp.host(answer.address());
    return new TransferException(
        host + ", answers " + answer.status(), Reach.STORAGE, Duration.ZERO, null);
  }

  private ModelFileException refusal(HubName name, @Nullable String file, Answer answer)
      throws IOException {
    String hub = http().endpoint().toString();
    String page = hub + "/" + name.qualified();
    String code = answer.header("X-Error-Code");
    String status = http().status(answer);
    String token = "set HF_TOKEN to your access token, or run `hf auth login`";
    if (!tokenRefusal.isEmpty()) {
      token = RENEW;
    } else if (http().hasToken()) {
      token =
          "check that your token (HF_TOKEN, or the one of `hf auth login`) is valid and may read"
              + " it";
    }
    String reason;
    if (code.equals("GatedRepo")) {
      reason = "this model is gated; accept its terms at " + page + ", and " + token;
    } else if (code.equals("RevisionNotFound")) {
      reason =
          Texts.format(
              "the model has no revision %s (expected a branch, tag or commit of %s)",
              name.revision(), page);
    } else if (code.equals("DisabledRepo")) {
      reason = hub + " has disabled this model";
    } else if (!Set.of(401, 403, 404).contains(answer.status())) {
      reason = hub + " answers " + status + (file == null ? "" : " for " + file);
    } else if (file == null) {
      reason =
          Texts.format(
              "there is no such folder, and %s has no such model%s (status %s); check the spelling,"
                  + " and if the model is private or gated, %s",
              hub,
              name.isLatest() || code.equals("RepoNotFound") ? "" : " or revision",
              status,
              token);
    } else if (answer.status() == 404) {
      reason = hub + " lists " + file + ", but does not have it";
    } else {
      reason =
          Texts.format(
              "%s refuses %s (status %s); if the model is gated, accept its terms at %s, and %s",
              hub, file, status, page, token);
    }
    String subject = (file == null ? name : name.repository()) + ": ";
    if (code.equals("RevisionNotFound")) {
      return new ModelFileException(subject + reason);
    }
    String before = tokenRefusal.isEmpty() ? "" : tokenRefusal + "; without it, ";
    return new RefusalException(subject + before + reason, before + hub + " answers " + status);
  }

  @Override
  public synchronized void close() {
    if (http != null) {
      http.close();
    }
  }
}
