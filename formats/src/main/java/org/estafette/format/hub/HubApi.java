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
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.format.ModelFileException;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.HubHttp.Answer;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/** What the Hub is asked about a model, and what its refusals mean. */
final class HubApi implements AutoCloseable {
  private static final int MAX_LISTING_BYTES = 1 << 26;
  private static final String RENEW = "put a valid token into HF_TOKEN, or run `hf auth login`";

  /** From this many names on, the Hub may have cut a listing. */
  private static final int LONG_LISTING = 1000;

  private final HubSettings settings;
  private final Consumer<Notice> notices;

  /** Made at the first request, since a model in the cache needs none. */
  private @Nullable HubHttp http;

  /** What the Hub has answered to the user's token, which is no longer sent; empty if nothing. */
  private String tokenRefusal = "";

  /** A revision's commit, some or all of its files, and whether users must accept terms. */
  record Listing(String commit, Set<String> files, boolean gated) {}

  HubApi(HubSettings settings, Consumer<Notice> notices) {
    this.settings = settings;
    this.notices = notices;
  }

  private synchronized HubHttp http() throws IOException {
    if (http == null) {
      http = new HubHttp(settings);
    }
    return http;
  }

  /** The Hub refuses a token that has expired even for a public model, which needs none. */
  private Answer send(String method, String path, long from, Duration timeout) throws IOException {
    HubHttp withToken = http();
    Answer first = withToken.send(method, path, from, timeout);
    if (first.status() != 401 || !first.fromHub() || !withToken.hasToken()) {
      return first;
    }
    first.close();
    HubHttp anonymous = new HubHttp(settings, withToken.endpoint(), "");
    try {
      Answer second = anonymous.send(method, path, from, timeout);
      boolean served = second.status() < 300;
      if (!served && !first.header("X-Error-Code").isEmpty()) {
        second.close();
        return first; // It is about the model, and says nothing against the token.
      }
      http = anonymous;
      tokenRefusal =
          withToken.endpoint() + " refuses your token (status " + withToken.status(first) + ")";
      if (served) {
        notices.accept(Notice.note(tokenRefusal + ", so Estafette goes on without it; " + RENEW));
      }
      return second;
    } finally {
      (anonymous.equals(http) ? withToken : anonymous).close();
    }
  }

  /**
   * Lists a revision.
   *
   * @param patient whether to try again if the Hub is in trouble
   * @throws TransferException if it cannot be reached
   */
  Listing list(HubName name, boolean patient) throws IOException {
    String revision = URLEncoder.encode(name.revision(), StandardCharsets.UTF_8);
    String path = apiPath(name) + "/revision/" + revision;
    Retries retries = new Retries(new HubPatience(e -> patient && e.connected(), notices));
    return retries.get(() -> {
      try (Answer answer = send("GET", path, 0, settings.answerTimeout())) {
        if (answer.status() != 200) {
          throw refusal(name, null, answer);
        }
        return listing(http().endpoint(), name, answer.body().readNBytes(MAX_LISTING_BYTES));
      }
    });
  }

  private static String apiPath(HubName name) {
    return (name.dataSet() ? "/api/" : "/api/models/") + name.qualified();
  }

  /** The files of a listing with those that the Hub has left out, which may take many requests. */
  Set<String> allFiles(HubName name, Listing listing) throws IOException {
    int listed = listing.files().size();
    if (listed > 0 && listed < LONG_LISTING) {
      return listing.files();
    }
    String path = apiPath(name) + "/tree/" + listing.commit();
    Retries retries = new Retries(new HubPatience(TransferException::connected, notices));
    Optional<Set<String>> tree = new HubTree(http(), settings, path, retries).files();
    if (tree.isEmpty()) {
      String problem =
          http().endpoint() + " gives no full list of the files of " + name.repository();
      if (listed == 0) {
        throw new TransferException(problem, null);
      }
      notices.accept(
          Notice.caution(problem + ", which may have more than the " + listed + " that it names"));
    }
    Set<String> all = new HashSet<>(listing.files());
    tree.ifPresent(all::addAll);
    return all;
  }

  static Listing listing(URI hub, HubName name, byte[] body) throws IOException {
    // A network's login page, for example, which is as good as no answer.
    String other = hub + " answers with something other than the model's files";
    JsonNode json;
    try {
      json = new ObjectMapper().readTree(body);
    } catch (JsonProcessingException | CharConversionException e) {
      throw new TransferException(other, false, Duration.ZERO, e);
    }
    String commit = json.path("sha").asText();
    if (!HubName.isCommit(commit) || (name.isPinned() && !commit.equals(name.revision()))) {

      throw new TransferException(other, false, Duration.ZERO, null);
    }
    Set<String> files = new HashSet<>();
    json.path("siblings").forEach(file -> files.add(file.path("rfilename").asText()));
    return new Listing(commit, files, !json.path("gated").asText("false").equals("false"));
  }

  /** Asks for the hash and size of a file. */
  RemoteFile describe(HubName pinned, String file) throws IOException {
    Retries retries = HubPatience.retries(notices);
    return retries.get(() -> {
      try (Answer answer = send("HEAD", path(pinned, file), 0, settings.answerTimeout())) {
        if (answer.status() != 200) {
          throw refusal(pinned, file, answer);
        }
        String tag = answer.tag().replaceFirst("^W/", "").replace("\"", "");
        String linked = answer.header("X-Linked-Size");
        String size = linked.isEmpty() ? answer.header("Content-Length") : linked;
        if (!RemoteFile.isTag(tag) || !size.matches("[0-9]{1,16}")) {
          throw new ModelFileException(
              String.format(
                  Locale.ROOT,
                  "%s: %s gives no hash or no size of %s, so it could not be checked (expected the"
                      + " Hub's ETag and Content-Length)",
                  pinned,
                  http().endpoint(),
                  file));
        }
        return new RemoteFile(file, tag, Long.parseLong(size));
      }
    });
  }

  /** A file's content from some byte on (status 206), or all of it (200). */
  Answer open(HubName pinned, String file, long from) throws IOException {
    Answer answer = send("GET", path(pinned, file), from, settings.downloadTimeout());
    if (answer.status() == 200 || answer.status() == 206) {
      return answer;
    }
    answer.close();
    if (!answer.fromHub() && answer.header("X-Error-Code").isEmpty()) {
      // A signed address may have expired, and the next attempt gets a new one.
      throw new TransferException("the host that stores it answers " + answer.status(), null);
    }
    throw refusal(pinned, file, answer);
  }

  /** A range of a file, in one attempt. Several threads may ask at once. */
  byte[] read(HubName pinned, String file, long from, int length) throws IOException {
    try (Answer answer =
        http().get(path(pinned, file), from, from + length, settings.downloadTimeout())) {
      if (answer.status() == 200) {
        answer.body().skipNBytes(from); // The server sends the whole file.
      } else if (answer.status() != 206) {
        throw refusal(pinned, file, answer);
      } else if (!answer.header("Content-Range").startsWith("bytes " + from + "-")) {
        throw new TransferException("the server sent another part than was asked for", null);
      }
      byte[] bytes = answer.body().readNBytes(length);
      if (bytes.length < length) {
        throw new TransferException("the transfer ended early", null);
      }
      return bytes;
    }
  }

  /** The sizes of a commit's files, as far as the Hub lists them. */
  Map<String, Long> sizes(HubName pinned) throws IOException {
    Retries retries = new Retries(new HubPatience(TransferException::connected, notices));
    return new HubTree(http(), settings, apiPath(pinned) + "/tree/" + pinned.revision(), retries)
        .sizes()
        .orElse(Map.of());
  }

  private static String path(HubName pinned, String file) {
    String encoded =
        URLEncoder.encode(file, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/");
    return "/" + pinned.qualified() + "/resolve/" + pinned.revision() + "/" + encoded;
  }

  private ModelFileException refusal(HubName name, @Nullable String file, Answer answer)
      throws IOException {
    String hub = http().endpoint().toString();
    String page = hub + "/" + name.qualified();
    String code = answer.header("X-Error-Code");
    String status = http().status(answer);
    String token = "set HF_TOKEN to your access token, or run `hf auth login`";
    if (http().hasToken()) {
      token =
          "check that your token (HF_TOKEN, or the one of `hf auth login`) is valid and may read"
              + " it";
    } else if (!tokenRefusal.isEmpty()) {
      token = RENEW;
    }
    String reason;
    if (code.equals("GatedRepo")) {
      reason = "this model is gated; accept its terms at " + page + ", and " + token;
    } else if (code.equals("RevisionNotFound")) {
      reason =
          "the model has no revision "
              + name.revision()
              + " (expected a branch, tag or commit of "
              + page
              + ")";
    } else if (code.equals("DisabledRepo")) {
      reason = hub + " has disabled this model";
    } else if (!Set.of(401, 403, 404).contains(answer.status())) {
      reason = hub + " answers " + status + (file == null ? "" : " for " + file);
    } else if (file == null) {
      reason =
          String.format(
              Locale.ROOT,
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
          String.format(
              Locale.ROOT,
              "%s refuses %s (status %s); if the model is gated, accept its terms at %s, and %s",
              hub,
              file,
              status,
              page,
              token);
    }
    String subject = (file == null ? name : name.repository()) + ": ";
    if (code.equals("RevisionNotFound")) {
      return new ModelFileException(subject + reason);
    }
    String before = tokenRefusal.isEmpty() ? "" : tokenRefusal + "; without it, ";
    return new RefusalException(subject + before + reason, before + hub + " answers " + status);
  }

  @Override
  public void close() {
    if (http != null) {
      http.close();
    }
  }
}
