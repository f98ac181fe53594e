package org.estafette.format.hub;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.CharConversionException;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.HubHttp.Answer;

/**
 * Lists all files of a commit, page by page.
 *
 * <p>The Hub may cut a commit's own list at 1,000 files. If a mirror has no full list, the user is
 * told, and the files that were named are used.
 */
final class HubTree {
  /** The Hub puts 1,000 entries on a page. */
  private static final int MAX_PAGES = 1000;

  private static final int MAX_PAGE_BYTES = 1 << 26;
  private static final long MAX_NAME_CHARS = 1 << 27;
  private static final String FIRST = "recursive=true";
  private static final Pattern NEXT = Pattern.compile("<([^<>]*)>[^<]*\\brel=\"?next\\b");
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HubHttp http;
  private final HubSettings settings;
  private final String path;
  private final Retries retries;

  /**
   * @param next the link to the following page; empty on the last
   */
  private record Page(Map<String, Long> files, String next) {}

  /**
   * @param path of the commit's tree, below the endpoint
   */
  HubTree(HubHttp http, HubSettings settings, String path, Retries retries) {
    this.http = http;
    this.settings = settings;
    this.path = path;
    this.retries = retries;
  }

  /**
   * The paths of the files; empty if the server has no such list, or one that does not end.
   *
   * @throws TransferException if a later attempt may get them
   */
  Optional<Set<String>> files() throws IOException {
    return sizes().map(Map::keySet);
  }

  /** The same with their sizes, which are −1 if the server does not tell. */
  Optional<Map<String, Long>> sizes() throws IOException {
    Map<String, Long> files = new HashMap<>();
    Set<String> asked = new HashSet<>();
    long chars = 0;
    String query = FIRST;
    while (asked.add(query) && asked.size() <= MAX_PAGES && chars <= MAX_NAME_CHARS) {
      Optional<Page> page = page(query);
      if (page.isEmpty()) {
        break;
      }
      files.putAll(page.get().files());
      chars += page.get().files().keySet().stream().mapToLong(String::length).sum();
      String next = page.get().next();
      if (next.isEmpty()) {
        return Optional.of(files);
      }
      // Only the query is taken, so no link leads elsewhere. Mirrors pass on the Hub's own links.
      query = next.substring(next.indexOf('?') + 1);
    }
    return Optional.empty();
  }

  private Optional<Page> page(String query) throws IOException {
    URI address = HubSettings.address(http.endpoint() + path + "?" + query);
    if (address == null) {
      return Optional.empty();
    }
    try {
      return retries.get(() -> read(address));
    } catch (TransferException e) {
      // A mirror may fail on a route that it does not know.
      if (query.equals(FIRST) && settings.isMirror() && e.pause().isZero()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Optional<Page> read(URI address) throws IOException {
    try (Answer answer = http.send("GET", address, 0, settings.answerTimeout())) {
      if (answer.status() != 200) {
        return Optional.empty();
      }
      JsonNode entries = JSON.readTree(answer.body().readNBytes(MAX_PAGE_BYTES));
      if (!entries.isArray()) {
        return Optional.empty();
      }
      Map<String, Long> files = new HashMap<>();
      for (JsonNode entry : entries) {
        if (entry.path("type").asText().equals("file")) {
          files.put(entry.path("path").asText(), entry.path("size").asLong(-1));
        }
      }
      Matcher next = NEXT.matcher(String.join(",", answer.headers().allValues("Link")));
      return Optional.of(new Page(files, next.find() ? next.group(1) : ""));
    } catch (JsonProcessingException | CharConversionException e) {
      return Optional.empty();
    }
  }
}
