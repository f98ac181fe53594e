package org.estafette.format.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.estafette.format.hub.CardMetadata;
import org.estafette.format.hub.Hub;
import org.estafette.format.hub.HubName;

/**
 * What a model's folder says about its licence and origin. Training reads none of these files, so
 * they are fetched only when they are asked for.
 *
 * @param fields those of its card that a model made from it inherits, such as {@code license}; no
 *     value needs escaping in YAML or Markdown
 * @param files its licences, notices and policies, by name
 */
public record ModelTerms(Map<String, String> fields, Map<String, byte[]> files) {
  /** The terms of a model that was trained from scratch. */
  public static final ModelTerms NONE = new ModelTerms(Map.of(), Map.of());

  public static final String CARD = "README.md";

  private static final List<String> FILES =
      List.of(
          "LICENSE",
          "LICENSE.txt",
          "LICENSE.md",
          "LICENCE",
          "LICENSE-MODEL",
          "MODEL_LICENSE",
          "NOTICE",
          "NOTICE.txt",
          "NOTICE.md",
          "USE_POLICY.md");

  private static final Set<String> FIELDS =
      Set.of("license", "license_name", "license_link", "base_model");
  private static final Pattern NEEDS_NO_ESCAPING =
      Pattern.compile("\\w[\\w.+/:%#?=&~-]{0,299}(?<!:)");

  /**
   * Reads a folder, or a name on the Hub. Without the Hub, it takes what the cache has.
   *
   * @throws IOException if the Hub refuses, or the cache lacks the model and the Hub is out of
   *     reach
   */
  public static ModelTerms of(Path location) throws IOException {
    HubName name = HubName.of(location);
    Path folder = location;
    if (name != null) {
      Hub.Selection files =
          snapshot -> {
            snapshot.fetchPresent(List.of(CARD));
            snapshot.fetchPresent(FILES);
          };
      folder = Hub.ofEnvironment().fetch(name, files).folder();
    }
    Map<String, String> fields = fieldsOf(folder.resolve(CARD));
    if (name != null) {
      fields.put("base_model", name.repository());
    }
    Map<String, byte[]> files = new LinkedHashMap<>();
    for (String file : FILES) {
      if (Files.isRegularFile(folder.resolve(file))) {
        files.put(file, Files.readAllBytes(folder.resolve(file)));
      }
    }
    return new ModelTerms(fields, files);
  }

  private static Map<String, String> fieldsOf(Path card) throws IOException {
    Map<String, String> fields = new LinkedHashMap<>();
    if (Files.isRegularFile(card)) {
      CardMetadata metadata = CardMetadata.read(card);
      metadata.keys().stream()
          .filter(FIELDS::contains)
          .forEach(key -> field(metadata, key).ifPresent(value -> fields.put(key, value)));
    }
    // PEFT writes the path of a folder there.
    fields.computeIfPresent(
        "base_model", (_, base) -> base.matches("[\\w.-]+/[\\w.-]+") ? base : null);
    return fields;
  }

  /** A key's value, or the first of several. A faulty card must not stop an export. */
  private static Optional<String> field(CardMetadata metadata, String key) {
    Predicate<String> plain = NEEDS_NO_ESCAPING.asMatchPredicate();
    Optional<String> word = metadata.firstWord(key).filter(plain);
    try {
      JsonNode value = metadata.get(key);
      return Optional.of((value.isArray() ? value.path(0) : value).asText())
          .filter(plain)
          .or(() -> word);
    } catch (IllegalArgumentException unreadable) {
      return word;
    }
  }

  public ModelTerms withoutBase() {
    Map<String, String> others = new LinkedHashMap<>(fields);
    others.remove("base_model");
    return new ModelTerms(others, files);
  }

  /** Whether there is a licence, by name or as a file. */
  public boolean hasLicence() {
    return fields.containsKey("license") || !files.isEmpty();
  }
}
