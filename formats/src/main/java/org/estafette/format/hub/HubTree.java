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
import org.apache.commons.io.function.IOFunction;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.HubHttp.Answer;

/**
 * Lists all files below a folder of a commit, page by page.
 *
 * <p>The Hub may cut a commit's own list at 1,000 files. If a mirror has no full list, the user is
 * told, and the files that were named are used.
 *
 * @param server answers a GET
 * @param tree the address of the folder's tree
 */
record HubTree(IOFunction<URI, Answer> server, String tree, Retries retries) {
  /** The Hub puts 1,000 entries on a page. */
  private static final int MAX_PAGES = 1000;

  private static final int MAX_PAGE_BYTES = 1 << 26;
  private static final long MAX_NAME_CHARS = 1 << 27;
  private static final String FIRST = "recursive=true";
  private static final Pattern NEXT = Pattern.compile("<([^<>]*)>[^<]*\\brel=\"?next\\b");
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * @param next the link to the following page; empty on the last
   */
  private record Page(Map<String, Long> files, String next) {}

  /**
   * The sizes of the files by their paths, with −1 if the server does not tell. Empty if it has no
   * such list, or one that does not end.
   *
   * @throws TransferException if a later attempt may get them
   */
  Optional<Map<String, Long>> sizes() throws IOException {
    Map<String, Long> files = new HashMap<>();
    Set<String> asked = new HashSet<>();
    long chars = 0;
    String query = FIRST;
    while (asked.add(query) && asked.size() <= MAX_PAGES && chars <= MAX_NAME_CHARS) {
      URI address = HubSettings.address(tree + "?" + query);
      boolean first = asked.size() == 1;
      Optional<Page> page =
          address == null ? Optional.empty() : retries.get(() -> read(address, first));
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

  /** A server that has given one page has such lists, so it is in trouble if it gives no more. */
  private Optional<Page> read(URI address, boolean first) throws IOException {
    try (Answer answer = server.apply(address)) {
      if (first && answer.header("X-Error-Code").equals("EntryNotFound")) {
        return Optional.of(new Page(Map.of(), ""));
      }
      if (answer.status() != 200) {
        if (first) {
          return Optional.empty();
        }
        throw new TransferException("a page of the list of files has " + answer.status(), null);
      }
      byte[] body = answer.body().readNBytes(MAX_PAGE_BYTES);
      Optional<Page> page = parse(body, String.join(",", answer.headers().values("Link")));
      if (page.isEmpty() && (!first || body.length == 0 || body[0] == '[')) {
        throw new TransferException("the list of files has arrived incomplete", null);
      }
      return page;
    }
  }

  private static Optional<Page> parse(byte[] body, String links) throws IOException {
    try {
      JsonNode entries = JSON.readTree(body);
      if (!entries.isArray()) {
        return Optional.empty();
      }
      Map<String, Long> files = new HashMap<>();
      for (JsonNode entry : entries) {
        if (entry.path("type").asText().equals("file")) {
          files.put(entry.path("path").asText(), entry.path("size").asLong(-1));
        }
      }
      Matcher next = NEXT.matcher(links);
      return Optional.of(new Page(files, next.find() ? next.group(1) : ""));
    } catch (JsonProcessingException | CharConversionException e) {
      return Optional.empty();
    }
  }
}
