package org.estafette.format.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.notice.Texts;

/**
 * The values of a {@code config.json}. A value that is null counts as missing, as in Python's
 * transformers.
 */
final class ConfigJson {
  /** Python writes Infinity, for example as the limit of Mamba's time steps. */
  private static final ObjectMapper PYTHON =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();

  private final JsonNode root;

  ConfigJson(JsonNode root) {
    this.root = root;
  }

  /**
   * @throws IllegalArgumentException if the text is not a JSON object
   */
  static ObjectNode parse(String text) {
    try {
      if (PYTHON.readTree(text) instanceof ObjectNode object) {
        spellInfinities(object);
        return object;
      }
      throw new IllegalArgumentException("it is not a JSON object");
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("it is not valid JSON: " + e.getOriginalMessage(), e);
    }
  }

  /** Gives them the form in which transformers 5 keeps them in valid JSON. */
  private static void spellInfinities(JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.properties().forEach(e -> e.setValue(spelled(e.getValue())));
    } else if (node instanceof ArrayNode list) {
      for (int i = 0; i < list.size(); i++) {
        list.set(i, spelled(list.get(i)));
      }
    }
  }

  private static JsonNode spelled(JsonNode value) {
    spellInfinities(value);
    return value.isDouble() && !Double.isFinite(value.doubleValue())
        ? JsonNodeFactory.instance.objectNode().put("__float__", value.asText())
        : value;
  }

  /**
   * The same with these values where keys are missing or null.
   *
   * @param nullable keys whose null has a meaning, and stays
   */
  ConfigJson withDefaults(Map<String, ?> defaults, Set<String> nullable) {
    ObjectNode all = new ObjectMapper().valueToTree(defaults);
    root.propertyStream()
        .filter(e -> has(e.getKey()) || nullable.contains(e.getKey()) || !all.has(e.getKey()))
        .forEach(e -> all.set(e.getKey(), e.getValue()));
    return new ConfigJson(all);
  }

  /** This configuration, with the values of another in place of its own. */
  ConfigJson with(ConfigJson other) {
    ObjectNode all = JsonNodeFactory.instance.objectNode();
    root.properties().forEach(entry -> all.set(entry.getKey(), entry.getValue()));
    other.root.properties().forEach(entry -> all.set(entry.getKey(), entry.getValue()));
    return new ConfigJson(all);
  }

  /** The keys, in the file's order. */
  List<String> keys() {
    return root.propertyStream().map(Map.Entry::getKey).toList();
  }

  /** Whether the value counts as true in Python: it is not null, false, zero or empty. */
  boolean isSet(String key) {
    JsonNode value = root.path(key);
    if (value.isTextual()) {
      return !value.asText().isEmpty();
    }
    return value.isContainerNode() ? !value.isEmpty() : value.asDouble() != 0;
  }

  boolean isText(String key) {
    return root.path(key).isTextual();
  }

  boolean has(String key) {
    return root.hasNonNull(key);
  }

  /** The section of that name; empty if there is none. */
  ConfigJson section(String key) {
    return new ConfigJson(root.path(key));
  }

  /** A list, or a single value, as strings; empty if the key is missing. */
  List<String> strings(String key) {
    if (has(key) && root.path(key).isValueNode()) {
      return List.of(root.path(key).asText());
    }
    return root.path(key).valueStream().map(JsonNode::asText).toList();
  }

  int positiveInt(String key, int defaultValue) {
    JsonNode value = root.path(key);
    if (!has(key)) {
      return defaultValue;
    }
    if (!value.isIntegralNumber() || !value.canConvertToInt() || value.intValue() < 1) {
      throw malformed(key, "an integer >= 1");
    }
    return value.intValue();
  }

  double number(String key, double defaultValue) {
    if (!has(key)) {
      return defaultValue;
    }
    if (!root.path(key).isNumber()) {
      throw malformed(key, "a number");
    }
    return root.path(key).doubleValue();
  }

  double number(String key) {
    if (!has(key)) {
      throw malformed(key, "a number");
    }
    return number(key, 0);
  }

  /** A number above 0. */
  double positive(String key, double defaultValue) {
    double value = number(key, defaultValue);
    if (!(value > 0 && Double.isFinite(value))) {
      throw malformed(key, "a number > 0");
    }
    return value;
  }

  /** A required number above 0. */
  double positive(String key) {
    return positive(key, 0);
  }

  /** A required list of that many numbers above 0. */
  List<Double> positives(String key, int count) {
    List<Double> values = root.path(key).valueStream().map(JsonNode::doubleValue).toList();
    if (values.size() != count || values.stream().anyMatch(value -> value <= 0)) {
      throw malformed(key, "a list of " + count + " numbers > 0");
    }
    return values;
  }

  boolean flag(String key, boolean defaultValue) {
    if (!has(key)) {
      return defaultValue;
    }
    if (!root.path(key).isBoolean()) {
      throw malformed(key, "true or false");
    }
    return root.path(key).booleanValue();
  }

  String string(String key, String defaultValue) {
    return has(key) ? root.path(key).asText() : defaultValue;
  }

  /** Rejects any value but these. The first is the default. */
  String oneOf(String key, String... known) {
    String value = string(key, known[0]);
    if (!Arrays.asList(known).contains(value)) {
      throw unsupported(key, known.length == 1 ? known[0] : "one of " + String.join(", ", known));
    }
    return value;
  }

  /** Rejects any other value; the key may be missing. */
  void expect(String key, boolean known) {
    if (flag(key, known) != known) {
      throw unsupported(key, String.valueOf(known));
    }
  }

  /** Rejects any other value; the key may be missing. */
  void expect(String key, double known) {
    if (number(key, known) != known) {
      throw unsupported(key, String.valueOf(known));
    }
  }

  void expectAbsent(String key, String why) {
    if (has(key)) {
      throw new UnsupportedValueException(Texts.format("it has %s (expected none: %s)", key, why));
    }
  }

  /** The failure for a value that another implementation may take. */
  IllegalArgumentException unsupported(String key, String expected) {
    return new UnsupportedValueException(describe(key, expected));
  }

  private IllegalArgumentException malformed(String key, String expected) {
    return new IllegalArgumentException(describe(key, expected));
  }

  private String describe(String key, String expected) {
    String seen = root.path(key).isMissingNode() ? "missing" : root.path(key).toString();
    return Texts.format("%s=%s (expected %s)", key, seen, expected);
  }
}
