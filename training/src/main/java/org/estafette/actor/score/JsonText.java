package org.estafette.actor.score;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.DecimalNode;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the JSON in answers, so that the order of keys and the spelling of numbers are lost. */
final class JsonText {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

  private static final Pattern FENCED = Pattern.compile("(?s)```(?:json)?(.*)```");

  /**
   * A value within a text.
   *
   * @param end the index after it
   */
  record Found(JsonNode value, int end) {}

  private JsonText() {}

  /** The value that is all of a text, apart from a code fence; null if there is none. */
  static @Nullable JsonNode whole(String text) {
    Matcher fenced = FENCED.matcher(text);
    String bare = (fenced.matches() ? fenced.group(1) : text).strip();
    Found found = at(bare, 0);
    return found != null && found.end() >= bare.length() ? found.value() : null;
  }

  /** The value that begins at an index; null if none does. */
  static @Nullable Found at(String text, int index) {
    try (JsonParser parser = JSON.createParser(text.substring(index).toCharArray())) {
      JsonNode value = JSON.readTree(parser);
      return value == null
          ? null
          : new Found(canonical(value), index + (int) parser.currentLocation().getCharOffset());
    } catch (IOException | NumberFormatException | ArithmeticException notJson) {
      return null;
    }
  }

  private static JsonNode canonical(JsonNode node) {
    if (node.isObject()) {
      Map<String, JsonNode> sorted = new TreeMap<>();
      node.properties().forEach(field -> sorted.put(field.getKey(), canonical(field.getValue())));
      return JSON.createObjectNode().setAll(sorted);
    }
    if (node.isArray()) {
      return JSON.createArrayNode().addAll(node.valueStream().map(JsonText::canonical).toList());
    }
    return node.isNumber() ? DecimalNode.valueOf(node.decimalValue().stripTrailingZeros()) : node;
  }
}
