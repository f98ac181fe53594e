package org.estafette.format.hub;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The YAML front matter of a model's or a data set's card. Each top-level key is parsed on its own,
 * so that neither an error nor megabytes under another key get in its way.
 */
public final class CardMetadata {
  private static final String FENCE = "---";
  private static final Pattern TOP_LEVEL = Pattern.compile("(?![\\s#\\]}-]|$)[\"']?([^\"':]*+)");

  private static final Pattern FIRST_WORD =
      Pattern.compile("[^:]*+:\\s*+(?:- )?[\"']?([^\\s\"']++)[\"']?\n");

  private final List<String> lines;
  private final Map<String, StringBuilder> sections = new LinkedHashMap<>();

  private CardMetadata(List<String> lines) {
    this.lines = lines;
    StringBuilder section = new StringBuilder();
    for (String line : lines) {
      Matcher key = TOP_LEVEL.matcher(line);
      if (key.lookingAt()) {
        section = sections.computeIfAbsent(key.group(1).strip(), _ -> new StringBuilder());
      }
      section.append(line).append('\n');
    }
  }

  /** Reads a README, which need not have front matter. */
  public static CardMetadata read(Path card) throws IOException {
    String text =
        new String(Files.readAllBytes(card), StandardCharsets.UTF_8).replace("\uFEFF", "").strip();
    if (!text.lines().findFirst().orElse("").strip().equals(FENCE)) {
      return new CardMetadata(List.of());
    }
    // SnakeYAML refuses a tab at the end of a line, though YAML allows it.
    return new CardMetadata(
        text.lines()
            .skip(1)
            .takeWhile(line -> !line.startsWith(FENCE))
            .map(String::stripTrailing)
            .toList());
  }

  /** The top-level keys, in the card's order. */
  public List<String> keys() {
    return List.copyOf(sections.keySet());
  }

  /**
   * The value of a top-level key, with every scalar as text; missing if there is none.
   *
   * @throws IllegalArgumentException if the value is unreadable, or too large or too deep
   */
  public JsonNode get(String key) {
    StringBuilder section = sections.get(key);
    if (section == null) {
      return MissingNode.getInstance();
    }
    try {
      return UntrustedYaml.parse(section.toString()).path(key);
    } catch (IllegalArgumentException inSection) {
      try {
        // An alias may have its anchor under another key.
        return UntrustedYaml.parse(String.join("\n", lines)).path(key);
      } catch (IllegalArgumentException inCard) {
        inSection.addSuppressed(inCard);
      }
      throw inSection;
    }
  }

  /** The word that a key's value begins with, if it fills its line, whatever errors follow. */
  public Optional<String> firstWord(String key) {
    return Optional.ofNullable(sections.get(key))
        .map(FIRST_WORD::matcher)
        .filter(Matcher::lookingAt)
        .map(word -> word.group(1));
  }
}
