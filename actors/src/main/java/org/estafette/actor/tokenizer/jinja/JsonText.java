package org.estafette.actor.tokenizer.jinja;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes values with the spaces and line breaks that Python puts into JSON. */
final class JsonText {
  private static final ObjectMapper JSON = new ObjectMapper();

  private JsonText() {}

  /**
   * JSON.
   *
   * @param indent spaces of each level; negative for a single line
   */
  static String of(@Nullable Object value, int indent) {
    return write(value, indent, 0, false);
  }

  /** How Python writes a list or a map. */
  static String python(Object value) {
    return write(value, -1, 0, true);
  }

  private static String quoted(String text) {
    String quote = text.contains("'") && !text.contains("\"") ? "\"" : "'";
    String escaped = text.replace("\\", "\\\\").replace("\n", "\\n");
    return quote + (quote.equals("'") ? escaped.replace("'", "\\'") : escaped) + quote;
  }

  private static String write(@Nullable Object value, int indent, int level, boolean python) {
    String line = indent < 0 ? "" : "\n" + " ".repeat(indent * (level + 1));
    String last = indent < 0 ? "" : "\n" + " ".repeat(indent * level);
    String separator = indent < 0 ? ", " : "," + line;
    if (value instanceof Map<?, ?> map) {
      return map.isEmpty()
          ? "{}"
          : map.entrySet().stream()
              .map(e ->
                  write(e.getKey(), indent, level + 1, python)
                      + ": "
                      + write(e.getValue(), indent, level + 1, python))
              .collect(Collectors.joining(separator, "{" + line, last + "}"));
    }
    if (value instanceof List<?> list) {
      return list.isEmpty()
          ? "[]"
          : list.stream()
              .map(e -> write(e, indent, level + 1, python))
              .collect(Collectors.joining(separator, "[" + line, last + "]"));
    }
    if (python) {
      return value instanceof String s ? quoted(s) : Values.text(value);
    }
    try {
      return JSON.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot be written as JSON: " + value, e);
    }
  }
}
