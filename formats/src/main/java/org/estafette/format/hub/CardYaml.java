package org.estafette.format.hub;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads one key of the YAML at the top of a README: maps and lists, indented or in brackets, with
 * texts of one line. That is all that lists of files need, and saves a library.
 */
final class CardYaml {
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
  private String rest = "";

  private CardYaml() {}

  /**
   * The value of a key; missing if there is none.
   *
   * @throws IllegalArgumentException if it is written in another way
   */
  static JsonNode value(String readme, String key) {
    List<String> all = readme.replace("\uFEFF", "").strip().lines().toList();
    if (all.isEmpty() || !all.getFirst().strip().equals("---")) {
      return MissingNode.getInstance();
    }
    CardYaml yaml = new CardYaml();
    boolean inside = false;
    for (String line : all.subList(1, all.size())) {
      if (line.stripTrailing().equals("---")) {
        break;
      }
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
      rest = text;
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
    if (skip("[")) {
      ArrayNode list = JsonNodeFactory.instance.arrayNode();
      while (!skip("]")) {
        list.add(bracketed(depth + 1));
        skip(",");
      }
      return list;
    }
    if (skip("{")) {
      ObjectNode map = JsonNodeFactory.instance.objectNode();
      while (!skip("}")) {
        map.set(unquoted(take(KEY).group(1)), bracketed(depth + 1));
        skip(",");
      }
      return map;
    }
    return TextNode.valueOf(unquoted(take(IN_BRACKETS).group().strip()));
  }

  private boolean skip(String sign) {
    rest = rest.isBlank() && !lines.isEmpty() ? lines.removeFirst().text() : rest.strip();
    boolean found = rest.startsWith(sign);
    rest = found ? rest.substring(1) : rest;
    return found;
  }

  private Matcher take(Pattern pattern) {
    Matcher found = pattern.matcher(rest);
    if (!found.lookingAt()) {
      throw unexpected(rest);
    }
    rest = rest.substring(found.end());
    return found;
  }

  private static String unquoted(String text) {
    return text.matches(QUOTED) ? text.substring(1, text.length() - 1) : text;
  }

  private static IllegalArgumentException unexpected(String text) {
    return new IllegalArgumentException(
        "\"" + text + "\" (expected plain YAML: maps, lists and texts of one line)");
  }
}
