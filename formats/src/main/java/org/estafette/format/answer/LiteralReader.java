package org.estafette.format.answer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads arguments that are written like code: {@code (city='Oslo', days=[1, 2])} as in Python, or
 * {@code {city:<|"|>Oslo<|"|>}} as in Gemma 4. Each method returns null for malformed text.
 */
final class LiteralReader {
  private static final int MAX_DEPTH = 100;
  private static final Pattern WORD = Pattern.compile("(?U)[\\w.+$@-]++");
  private static final Map<String, String> PYTHON =
      Map.of("True", "true", "False", "false", "None", "null");

  private final String text;

  /** The tag on both sides of a string, which then has no escapes; empty for the usual quotes. */
  private final String quote;

  private int at;

  private LiteralReader(String text, int at, String quote) {
    this.text = text;
    this.at = at;
    this.quote = quote;
  }

  /** The syntax of a specimen whose arguments begin at an index, with a bracket. */
  static CallSyntax learn(String specimen, int start) {
    boolean python = specimen.charAt(start) == '(';
    String quote =
        String.join("", Markup.tags(Specimens.between(Specimens.KEY, Specimens.VALUE, specimen)));
    return (text, at, name, _) -> {
      LiteralReader reader = new LiteralReader(text, at, quote);
      if (!reader.takes(python ? "(" : "{")) {
        return null;
      }
      JsonNode arguments = python ? reader.fields("=", ")", 0) : reader.fields(":", "}", 0);
      return arguments == null
          ? null
          : new CallSyntax.Read(new ToolCall(name, arguments), reader.at);
    };
  }

  /** The value that is all of a text, in JSON or in Python. */
  static @Nullable JsonNode whole(String text) {
    LiteralReader reader = new LiteralReader(text, 0, "");
    JsonNode value = reader.value(0);
    return reader.at == text.length() ? value : null;
  }

  private @Nullable JsonNode value(int depth) {
    if (depth > MAX_DEPTH) {
      return null;
    }
    if (takes("{")) {
      return fields(":", "}", depth + 1);
    }
    if (takes("[")) {
      return elements(depth + 1);
    }
    String word = word();
    return word != null ? JsonText.whole(PYTHON.getOrDefault(word, word)) : string();
  }

  private @Nullable JsonNode fields(String assign, String close, int depth) {
    ObjectNode fields = JsonNodeFactory.instance.objectNode();
    while (!takes(close)) {
      String word = assign.equals("=") || !quote.isEmpty() ? word() : null;
      JsonNode key = word != null ? new TextNode(word) : assign.equals(":") ? string() : null;
      JsonNode value = key != null && takes(assign) ? value(depth) : null;
      if (key == null || value == null || fields.has(key.asText()) || !isSeparated(close)) {
        return null;
      }
      fields.set(key.asText(), value);
    }
    return fields;
  }

  private @Nullable JsonNode elements(int depth) {
    ArrayNode elements = JsonNodeFactory.instance.arrayNode();
    while (!takes("]")) {
      JsonNode value = value(depth);
      if (value == null || !isSeparated("]")) {
        return null;
      }
      elements.add(value);
    }
    return elements;
  }

  private boolean isSeparated(String close) {
    return takes(",") || text.startsWith(close, at);
  }

  private @Nullable JsonNode string() {
    if (!quote.isEmpty() && takes(quote)) {
      int start = at;
      int end = text.indexOf(quote, start);
      at = end < 0 ? text.length() : end + quote.length();
      return end < 0 ? null : new TextNode(text.substring(start, end));
    }
    JsonText.Found found = JsonText.stringAt(text, at);
    at = found == null ? at : found.end();
    return found == null ? null : found.value();
  }

  private @Nullable String word() {
    Matcher word = WORD.matcher(text).region(at, text.length());
    if (!word.lookingAt()) {
      return null;
    }
    at = word.end();
    return word.group();
  }

  /** Passes white space, and then the sign if it comes next. */
  private boolean takes(String sign) {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    boolean next = text.startsWith(sign, at);
    at += next ? sign.length() : 0;
    return next;
  }
}
