package org.estafette.format.answer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.DecimalNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the JSON in answers, so that the order of keys and the spelling of numbers are lost. */
public final class JsonText {
  private static final int MAX_ZEROS = 30;
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

  private static final ObjectReader PYTHON_STRINGS =
      JSON.reader()
          .withFeatures(
              JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS);

  /** A fence of Markdown, whose first line may name any language. */
  private static final Pattern FENCED =
      Pattern.compile("(?si)(`{3,}+|~{3,}+)(?:\\h*+[a-z][\\w+-]*+\\h*+\\R|json)?(.*)\\1");

  /**
   * A value within a text.
   *
   * @param end the index after it
   */
  record Found(JsonNode value, int end) {}

  private JsonText() {}

  /** The value that is all of a text, apart from a code fence; null if there is none. */
  public static @Nullable JsonNode whole(String text) {
    Matcher fenced = FENCED.matcher(text);
    String bare = (fenced.matches() ? fenced.group(2) : text).strip();
    Found found = at(bare, 0);
    return found != null && found.end() >= bare.length() ? found.value() : null;
  }

  /** A text in which each object has one fixed spelling. */
  public static String withCanonicalObjects(String text) {
    StringBuilder out = new StringBuilder();
    for (int at = 0; at < text.length(); ) {
      Found found = text.charAt(at) == '{' ? at(text, at) : null;
      out.append(found == null ? text.charAt(at) : found.value());
      at = found == null ? at + 1 : found.end();
    }
    return out.toString();
  }

  /** The value that begins at an index; null if none does. */
  static @Nullable Found at(String text, int index) {
    return read(JSON.reader(), text, index);
  }

  /** The string in single or double quotes that begins at an index; null if none does. */
  static @Nullable Found stringAt(String text, int index) {
    Found found = read(PYTHON_STRINGS, text, index);
    return found != null && found.value().isTextual() ? found : null;
  }

  /** The value of lists, maps, texts and numbers. */
  static JsonNode of(Object value) {
    return canonical(JSON.valueToTree(value));
  }

  private static @Nullable Found read(ObjectReader reader, String text, int index) {
    try (JsonParser parser = reader.createParser(text.substring(index).toCharArray())) {
      JsonNode value = reader.readTree(parser);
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
    if (!node.isNumber() || (node.isDouble() && !Double.isFinite(node.doubleValue()))) {
      return node;
    }
    BigDecimal number = node.decimalValue().stripTrailingZeros();
    // Otherwise 100 would reach a reward function as 1E+2.
    boolean whole = number.scale() < 0 && number.scale() > -MAX_ZEROS;
    return DecimalNode.valueOf(whole ? number.setScale(0) : number);
  }
}
