package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.estafette.format.chat.Chat.Piece;
import org.estafette.format.chat.Chat.Turn;
import org.jspecify.annotations.Nullable;

/**
 * Reads messages, with {@code role} and {@code content} or ShareGPT's {@code from} and {@code
 * value}.
 */
final class TurnParser {
  private static final Map<String, String> ROLES =
      Map.of(
          "human", "user",
          "gpt", Chat.ASSISTANT,
          "chatgpt", Chat.ASSISTANT,
          "bing", Chat.ASSISTANT,
          "bard", Chat.ASSISTANT,
          "bot", Chat.ASSISTANT,
          "model", Chat.ASSISTANT,
          "observation", "tool",
          "function_response", "tool");

  private static final Set<String> TEXT_PARTS = Set.of("text", "input_text", "output_text");

  private TurnParser() {}

  /**
   * @param usual the field that holds the messages
   * @param value a list of messages, or one
   * @throws IllegalArgumentException if it is something else
   */
  static List<Turn> parse(RecordFields record, String usual, @Nullable Object value) {
    if (!(value instanceof List) && !(value instanceof Map)) {
      throw record.wrong(usual, value, "a list of messages in JSON");
    }
    List<Turn> turns = new ArrayList<>();
    int number = 0;
    for (Object message : value instanceof List<?> list ? list : List.of(value)) {
      number++;
      try {
        Object given = JsonValues.unpacked(message);
        if (record.names().verbatim()) {
          turns.add(turn(given, record.names()));
        } else {
          ApiForms.messages(given).forEach(each -> turns.add(turn(each, record.names())));
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "message " + number + " of " + record.label(usual) + " " + e.getMessage(), e);
      }
    }
    return turns;
  }

  private static Turn turn(@Nullable Object message, FieldNames names) {
    if (!(message instanceof Map<?, ?> given)) {
      throw new IllegalArgumentException(
          "is " + JsonValues.described(message) + " (expected an object with role and content)");
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    boolean shareGpt = given.get(names.of("role")) == null;
    String roleKey = shareGpt ? "from" : names.of("role");
    String contentKey = given.get("value") != null && shareGpt ? "value" : names.of("content");
    given.forEach((key, value) -> {
      if (!JsonValues.isMissing(value)) {
        String name = String.valueOf(key);
        fields.put(
            name.equals(roleKey) ? "role" : name.equals(contentKey) ? "content" : name, value);
      }
    });
    if (!(fields.get("role") instanceof String written)) {
      throw new IllegalArgumentException(
          "has no role (expected \"role\" or \"from\", or another name as in --fields"
              + " role=speaker,content=text)");
    }
    String role = written.strip().toLowerCase(Locale.ROOT);
    if (role.equals("function_call")) {
      role = Chat.ASSISTANT;
      fields.put("tool_calls", calls(JsonValues.unpacked(fields.put("content", ""))));
    }
    role = ROLES.getOrDefault(role, role);
    fields.put("role", role);
    readToolCalls(fields);
    Object content = fields.get("content");
    if (content != null) {
      fields.put("content", content(content, role));
    } else if (!fields.containsKey("tool_calls")) {
      throw new IllegalArgumentException("has no content (expected a text, or tool_calls)");
    }
    boolean answer = role.equals(Chat.ASSISTANT);
    boolean learned = Marks.take(fields, names.verbatim() || !answer) && answer;
    if (!names.verbatim()) {
      // Only answers are learned, so the marks of other messages may say anything.
      fields.keySet().removeAll(Marks.NAMES);
      fields.remove(Marks.MASKED);
    }
    if (!learned || names.verbatim() || !(content instanceof List<?> parts)) {
      return new Turn(fields, learned, List.of());
    }
    List<Piece> pieces =
        parts.stream().map(TurnParser::piece).filter(piece -> !piece.text().isBlank()).toList();
    if (pieces.stream().allMatch(Piece::learned)) {
      return new Turn(fields, true, List.of());
    }
    return new Turn(fields, pieces.stream().anyMatch(Piece::learned), pieces);
  }

  private static Piece piece(Object any) {
    Map<?, ?> part = (Map<?, ?>) any;
    return new Piece(String.valueOf(part.get("text")), Marks.isLearned(part));
  }

  /** ShareGPT's calls, in the form that templates expect. */
  private static List<?> calls(@Nullable Object value) {
    if (!(value instanceof List) && !(value instanceof Map)) {
      throw new IllegalArgumentException(
          "calls " + JsonValues.described(value) + " (expected JSON with name and arguments)");
    }
    List<Map<String, Object>> calls = new ArrayList<>();
    for (Object function : value instanceof List<?> list ? list : List.of(value)) {
      calls.add(new LinkedHashMap<>(Map.of("type", "function")));
      calls.getLast().put("function", function);
    }
    return calls;
  }

  /** Tables give every message the field, and templates only ask whether it is there. */
  private static void readToolCalls(Map<String, Object> fields) {
    Object calls = JsonValues.unpacked(fields.get("tool_calls"));
    if (calls instanceof List<?> list && !list.isEmpty()) {
      fields.put("tool_calls", list.stream().map(JsonValues::unpacked).toList());
    } else if (calls == null || calls instanceof List || calls.equals("")) {
      fields.remove("tool_calls");
    } else {
      throw new IllegalArgumentException(
          "has " + JsonValues.described(calls) + " as tool_calls (expected a list)");
    }
  }

  private static Object content(Object content, String role) {
    boolean typed =
        content instanceof List<?> list
            && list.stream().allMatch(part -> part instanceof Map<?, ?> m && m.containsKey("type"));
    if (typed) {
      return ((List<?>) content).stream().map(part -> textPart((Map<?, ?>) part)).toList();
    }
    if (content instanceof String || content instanceof Number) {
      return content.toString();
    }
    if (role.equals("tool") || role.equals("ipython")) {
      return content instanceof List ? JsonValues.written(content) : content;
    }
    throw new IllegalArgumentException(
        "has " + JsonValues.described(content) + " as content (expected a text, or typed parts)");
  }

  private static Map<String, Object> textPart(Map<?, ?> part) {
    String type = String.valueOf(part.get("type"));
    if (!TEXT_PARTS.contains(type) || !(part.get("text") instanceof String text)) {
      throw new IllegalArgumentException(
          "has a part of the type "
              + VisibleText.quoted(type)
              + " (expected \"text\" with a text: only text can be trained on)");
    }
    Map<String, Object> plain = new LinkedHashMap<>(Map.of("type", "text"));
    plain.put("text", text);
    return plain;
  }
}
