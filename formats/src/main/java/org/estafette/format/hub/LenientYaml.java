package org.estafette.format.hub;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.CharBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads maps, lists and texts of one line from a card that is not valid YAML. A text needs no
 * quotes here, even with a colon or as a pattern such as {@code [*.json]}. Earlier releases read
 * all cards this way, so it must not become stricter.
 */
final class LenientYaml {
  private static final String QUOTED = "\"[^\"]*+\"|'[^']*+'";
  private static final Pattern KEY = Pattern.compile("([\\w.-]++|" + QUOTED + ") *+:(?: ++|$)");
  private static final Pattern IN_BRACKETS = Pattern.compile(QUOTED + "|[^,\\]}]++");
  private static final Pattern COMMENT = Pattern.compile("(" + QUOTED + ")|(?<!\\S)#.*");
  private static final int MAX_DEPTH = 16;

  private record Line(int indent, String text) {
    boolean isItem() {
      return text.equals("-") || text.startsWith("- ");
    }
  }

  private final Deque<Line> lines = new ArrayDeque<>();

  /** What is left of a value in brackets. */
  private CharBuffer rest = CharBuffer.wrap("");

  private LenientYaml() {}

  /**
   * The value of a key; missing if there is none.
   *
   * @throws IllegalArgumentException if it is written in another way
   */
  static JsonNode value(List<String> card, String key) {
    LenientYaml yaml = new LenientYaml();
    boolean inside = false;
    for (String line : card) {
      Matcher top = KEY.matcher(line);
      inside = top.lookingAt() ? unquoted(top.group(1)).equals(key) : inside;
      String text = inside ? COMMENT.matcher(line).replaceAll("$1").strip() : "";
      if (!text.isEmpty()) {
        yaml.lines.add(new Line(line.length() - line.stripLeading().length(), text));
      }
    }
    JsonNode value = yaml.lines.isEmpty() ? MissingNode.getInstance() : yaml.block(0).path(key);
    if (!yaml.lines.isEmpty()) {
      throw unexpected(yaml.lines.getFirst().text());
    }
    return value;
  }

  private JsonNode block(int depth) {
    Line first = lines.getFirst();
    if (depth > MAX_DEPTH) {
      throw unexpected(first.text());
    }
    if (first.isItem()) {
      ArrayNode list = JsonNodeFactory.instance.arrayNode();
      while (continues(first) && lines.getFirst().isItem()) {
        String item = lines.removeFirst().text();
        String text = item.substring(1).strip();
        if (!text.isEmpty()) {
          lines.addFirst(new Line(first.indent() + item.length() - text.length(), text));
        }
        list.add(isBelow(first) ? block(depth + 1) : MissingNode.getInstance());
      }
      return list;
    }
    if (!KEY.matcher(first.text()).lookingAt()) {
      return inline(lines.removeFirst().text());
    }
    ObjectNode map = JsonNodeFactory.instance.objectNode();
    while (continues(first)) {
      String line = lines.removeFirst().text();
      Matcher key = KEY.matcher(line);
      if (!key.lookingAt()) {
        throw unexpected(line);
      }
      if (key.end() < line.length()) {
        map.set(unquoted(key.group(1)), inline(line.substring(key.end())));
      } else if (isBelow(first) || (continues(first) && lines.getFirst().isItem())) {
        map.set(unquoted(key.group(1)), block(depth + 1));
      }
    }
    return map;
  }

  private boolean continues(Line line) {
    return !lines.isEmpty() && lines.getFirst().indent() == line.indent();
  }

  private boolean isBelow(Line line) {
    return !lines.isEmpty() && lines.getFirst().indent() > line.indent();
  }

  private JsonNode inline(String text) {
    if (text.startsWith("[") || text.startsWith("{")) {
      rest = CharBuffer.wrap(text);
      return bracketed(0);
    }
    if (text.startsWith("&") || text.startsWith("*")) {
      throw unexpected(text);
    }
    if (!text.matches("[|>][-+]?")) {
      return TextNode.valueOf(unquoted(text));
    }
    // The Hub's editor moves a long path to the next line.
    if (lines.isEmpty()) {
      throw unexpected(text);
    }
    return TextNode.valueOf(lines.removeFirst().text());
  }

  private JsonNode bracketed(int depth) {
    if (depth > MAX_DEPTH) {
      throw unexpected(rest);
    }
    if (skip('[')) {
      ArrayNode list = JsonNodeFactory.instance.arrayNode();
      while (!skip(']')) {
        list.add(bracketed(depth + 1));
        skip(',');
      }
      return list;
    }
    if (skip('{')) {
      ObjectNode map = JsonNodeFactory.instance.objectNode();
      while (!skip('}')) {
        map.set(unquoted(take(KEY).group(1)), bracketed(depth + 1));
        skip(',');
      }
      return map;
    }
    return TextNode.valueOf(unquoted(take(IN_BRACKETS).group().strip()));
  }

  private boolean skip(char sign) {
    while (!rest.isEmpty() && Character.isWhitespace(rest.charAt(0))) {
      advance(1);
    }
    if (rest.isEmpty() && !lines.isEmpty()) {
      rest = CharBuffer.wrap(lines.removeFirst().text());
    }
    boolean found = !rest.isEmpty() && rest.charAt(0) == sign;
    advance(found ? 1 : 0);
    return found;
  }

  private void advance(int characters) {
    rest = rest.subSequence(characters, rest.length());
  }

  private Matcher take(Pattern pattern) {
    Matcher found = pattern.matcher(rest);
    if (!found.lookingAt()) {
      throw unexpected(rest);
    }
    advance(found.end());
    return found;
  }

  private static String unquoted(String text) {
    return text.matches(QUOTED) ? text.substring(1, text.length() - 1) : text;
  }

  private static IllegalArgumentException unexpected(CharSequence text) {
    return new IllegalArgumentException(
        "\"" + text + "\" (expected plain YAML: maps, lists and texts of one line)");
  }
}
