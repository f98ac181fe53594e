package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites messages and tools as chat templates expect them: from OpenAI's former functions, and
 * from the forms of Gemini and Anthropic.
 */
final class ApiForms {
  private ApiForms() {}

  /** A message as one or more, since each result of a tool is a message of its own. */
  static List<?> messages(@Nullable Object message) {
    if (!(message instanceof Map<?, ?> given)) {
      return Collections.singletonList(message);
    }
    Map<Object, Object> fields = new LinkedHashMap<>(given);
    fields.values().removeIf(JsonValues::isMissing);
    fields.replace("role", "function", "tool");
    List<Object> calls = new ArrayList<>();
    if (JsonValues.unpacked(fields.remove("function_call")) instanceof Map<?, ?> function) {
      calls.add(object("type", "function", "function", function));
    }
    if (!fields.containsKey("content") && fields.get("refusal") instanceof String) {
      fields.put("content", fields.remove("refusal"));
    }
    if (!fields.containsKey("content") && fields.containsKey("parts")) {
      Object parts = fields.remove("parts");
      fields.put("content", parts instanceof List ? parts : List.of(parts));
      fields.putIfAbsent("role", "user");
    }
    List<Object> messages = new ArrayList<>();
    boolean onlyResults = false;
    if (fields.get("content") instanceof List<?> parts && !isResult(fields)) {
      List<Object> rest = new ArrayList<>();
      parts.forEach(part -> sort(part, fields, calls, messages, rest));
      fields.put("content", rest.isEmpty() && !parts.isEmpty() ? "" : rest);
      onlyResults = rest.isEmpty() && !messages.isEmpty();
    }
    if (!calls.isEmpty()) {
      fields.put("tool_calls", calls);
    }
    if (!onlyResults) {
      messages.add(fields);
    }
    return messages;
  }

  /** Whether a list is a tool's own data, and not a message's parts. */
  private static boolean isResult(Map<Object, Object> fields) {
    return ("tool".equals(fields.get("role")) || "ipython".equals(fields.get("role")))
        && !(fields.get("content") instanceof List<?> parts
            && !parts.isEmpty()
            && parts.getFirst() instanceof Map<?, ?> first
            && first(first, "functionResponse", "function_response") != null);
  }

  private static void sort(
      @Nullable Object any,
      Map<Object, Object> message,
      List<Object> calls,
      List<Object> results,
      List<Object> rest) {
    Map<?, ?> part = any instanceof Map<?, ?> map ? map : object("text", any);
    String type = String.valueOf(Objects.requireNonNullElse(part.get("type"), "text"));
    Object text = first(part, "text", "value", "content", "thinking");
    int plain = rest.size();
    if (first(part, "functionCall", "function_call") instanceof Map<?, ?> call) {
      calls.add(call(call.get("id"), call.get("name"), call.get("args")));
    } else if (type.equals("tool_use")) {
      calls.add(call(part.get("id"), part.get("name"), part.get("input")));
    } else if (first(part, "functionResponse", "function_response") instanceof Map<?, ?> result) {
      String content = JsonValues.dumped(result.get("response"));
      results.add(object("role", "tool", "name", result.get("name"), "content", content));
    } else if (type.equals("tool_result")) {
      results.add(object("role", "tool", "tool_call_id", part.get("tool_use_id"), "content", text));
    } else if (text instanceof String
        && (Thinking.FIELDS.contains(type) || Boolean.TRUE.equals(part.get("thought")))) {
      message.merge("reasoning_content", text, (a, b) -> a + "\n\n" + b);
    } else {
      Map<Object, Object> typed = new LinkedHashMap<>(part);
      // Gemini names the kind of a part, such as inlineData, by its only key.
      boolean other = text == null && !part.containsKey("type") && !part.isEmpty();
      typed.putAll(object("type", other ? part.keySet().iterator().next() : type, "text", text));
      rest.add(typed);
    }
    Require.argument(
        rest.size() != plain || Marks.isLearned(part),
        "marks reasoning or a call as not to be learned (expected marks on text or on messages)");
  }

  private static Object call(@Nullable Object id, @Nullable Object name, @Nullable Object input) {
    Object function = object("name", name, "arguments", input == null ? Map.of() : input);
    return object("id", id, "type", "function", "function", function);
  }

  /**
   * The tools of a record.
   *
   * @param bare whether they are functions without the object around each
   */
  static List<Object> tools(List<?> given, boolean bare) {
    List<Object> tools = new ArrayList<>();
    for (Object any : given) {
      Object tool = JsonValues.unpacked(any);
      if (!(tool instanceof Map<?, ?> map)) {
        tools.add(tool);
      } else if (first(map, "functionDeclarations", "function_declarations")
          instanceof List<?> functions) {
        tools.addAll(tools(functions, true));
      } else if (map.containsKey("input_schema")) {
        Object function =
            object(
                "name", map.get("name"),
                "description", map.get("description"),
                "parameters", map.get("input_schema"));
        tools.add(object("type", "function", "function", function));
      } else {
        boolean wrap = bare && !map.containsKey("function");
        tools.add(wrap ? object("type", "function", "function", tool) : tool);
      }
    }
    return tools;
  }

  /** The text of a system instruction that is given in parts; any other value as it is. */
  static @Nullable Object instruction(@Nullable Object value) {
    if (!((value instanceof Map<?, ?> map ? map.get("parts") : value) instanceof List<?> parts)) {
      return value;
    }
    List<String> texts = new ArrayList<>();
    for (Object part : parts) {
      if (!(part instanceof Map<?, ?> map && map.get("text") instanceof String text)) {
        return value;
      }
      texts.add(text);
    }
    return String.join("\n", texts);
  }

  private static @Nullable Object first(Map<?, ?> map, String... keys) {
    return Stream.of(keys).map(map::get).filter(Objects::nonNull).findFirst().orElse(null);
  }

  /** Keys and values in turn, in this order and without those that are null. */
  private static Map<Object, Object> object(@Nullable Object... pairs) {
    Map<Object, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      if (pairs[i + 1] != null) {
        map.put(pairs[i], pairs[i + 1]);
      }
    }
    return map;
  }
}
