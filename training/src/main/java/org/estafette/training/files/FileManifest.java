package org.estafette.training.files;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Require;
import org.estafette.training.feed.RunData;
import org.jspecify.annotations.Nullable;

/**
 * What the workers of a run read from disk, by size and SHA-256. It holds no absolute paths.
 *
 * @param unread bytes that the coordinator has yet to read; until that is 0 there are no parts
 * @param phrases the {@link SharedPhrases} of the parts of the data, by their keys
 * @param tokens the digest of the run's tokens; empty if its data has none
 */
public record FileManifest(
    long unread,
    RunData data,
    List<ListedPart> parts,
    Map<String, List<Long>> phrases,
    String tokens) {
  /** The largest size of a manifest. */
  public static final int MAX_BYTES = 32 << 20;

  /** The most files of one part. */
  public static final int MAX_FILES = 100_000;

  private static final int MAX_PARTS = 128;
  private static final int MAX_MESSAGE = 300;

  static final ObjectMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(
              DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  public FileManifest {
    parts = List.copyOf(parts);
    phrases =
        phrases.entrySet().stream()
            .collect(
                Collectors.toMap(
                    Map.Entry::getKey, e -> List.copyOf(e.getValue()), (a, _) -> a, TreeMap::new));
    Require.argument(
        unread >= 0
            && parts.size() <= MAX_PARTS
            && parts.stream().map(ListedPart::key).distinct().count() >= parts.size(),
        "a negative size, too many parts, or one part twice");
  }

  static FileManifest of(
      List<ListedPart> parts, Map<String, List<Long>> phrases, RunData data, String tokens) {
    return new FileManifest(0, data, parts, phrases, tokens);
  }

  /** Stands in while the digests are being computed. */
  static FileManifest pending(long unread, RunData data) {
    return new FileManifest(Math.max(1, unread), data, List.of(), Map.of(), "");
  }

  /**
   * Reads what another machine has sent. It touches no file, and no name in the result leads out of
   * the folder that it is resolved in.
   *
   * @throws IllegalArgumentException if it is no valid manifest; the message is safe to print
   */
  static FileManifest parse(byte[] json) {
    return parse(json, FileManifest.class);
  }

  /** The same for another list that the coordinator serves. */
  static <T> T parse(byte[] json, Class<T> type) {
    Require.argument(json.length <= MAX_BYTES, "more than " + MAX_BYTES + " bytes");
    try {
      T content = JSON.readValue(json, type);
      if (content == null) {
        throw new IllegalArgumentException("null (expected an object)");
      }
      return content;
    } catch (IOException e) {
      String why =
          e.getCause() instanceof IllegalArgumentException invalid
              ? String.valueOf(invalid.getMessage())
              : "not the JSON of a manifest";
      throw new IllegalArgumentException(
          VisibleText.of(why.substring(0, Math.min(why.length(), MAX_MESSAGE))));
    }
  }

  byte[] json() {
    try {
      return JSON.writeValueAsBytes(this);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a manifest has only text and numbers", e);
    }
  }

  /** Null if the run's workers do not read such a part. */
  @Nullable ListedPart get(Part part) {
    return parts.stream().filter(p -> p.key().equals(part.key)).findAny().orElse(null);
  }

  /** The {@link SharedPhrases} of a part of the data; none if the run keeps that to itself. */
  List<Long> phrases(Part part) {
    return phrases.getOrDefault(part.key, List.of());
  }
}
