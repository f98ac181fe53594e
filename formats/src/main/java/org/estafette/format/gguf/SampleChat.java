package org.estafette.format.gguf;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.jinja.Template;
import org.estafette.notice.Texts;

/** A chat whose parts are marks, which shows what a template writes between them. */
final class SampleChat {
  // These stand in the texts that are found.
  static final String SYSTEM = "Xq7System";
  static final String TOOLS = "Xq7Tools";
  static final String OWN_ID = "Xq7OwnId";
  static final String EARLIER_ID = "Xq7EarlierId";

  /** All marks of parts begin with this. */
  static final String MARK = "Zq7";

  private static final List<Map<String, Object>> TWO_TOOLS = List.of(tool("Yq7a"), tool("Yq7b"));

  /** What a chat consists of. A remark is the text beside calls, and the end is the prompt. */
  enum Part {
    START,
    QUESTION,
    THOUGHT,
    ANSWER,
    REMARK,
    NAME,
    ARGUMENTS,
    RESULT,
    END
  }

  /** What a request has beside its turns, and whether it turns thinking off. */
  record Mode(boolean system, boolean tools, boolean brief) {
    static List<Mode> all() {
      return IntStream.range(0, 8)
          .mapToObj(bits -> new Mode((bits & 1) > 0, (bits & 2) > 0, (bits & 4) > 0))
          .toList();
    }
  }

  /**
   * All that the text before a part may depend on.
   *
   * @param after the part that was written before it
   * @param late whether no question follows its message
   * @param last whether no message does
   */
  record Place(Part part, Part after, boolean late, boolean last, Mode mode) {}

  enum Form {
    DROPPED,
    TEXT,
    JSON
  }

  record Written(String before, Form form) {}

  /**
   * How a template lists tools.
   *
   * @param text what it makes of the sample's tools
   * @param separator between two of them
   * @param indented whether their JSON is indented by four spaces, and not on one line
   */
  record ToolList(String text, String separator, boolean indented) {}

  private record Item(Part part, int message, Object value, String id) {}

  private final List<Map<String, Object>> messages = new ArrayList<>();
  private final List<Item> items = new ArrayList<>();
  private final Mode mode;
  private final int lastQuestion;
  private final boolean prompts;

  /**
   * @param turns a letter for each: Q is a question, R a result, A an answer, T one with a thought,
   *     C a call, D two calls, M a call with a remark, N one with a thought, and O one with both
   */
  SampleChat(String turns, Mode mode) {
    this.mode = mode;
    if (mode.system()) {
      messages.add(object("role", "system", "content", SYSTEM));
    }
    this.lastQuestion = messages.size() + turns.lastIndexOf('Q');
    this.prompts = !turns.endsWith("A") && !turns.endsWith("T");
    turns.chars().forEach(turn -> messages.add(message(turn)));
    if (prompts) {
      items.add(new Item(Part.END, messages.size() - 1, "", ""));
    }
  }

  private Map<String, Object> message(int turn) {
    if (turn == 'Q') {
      return object("role", "user", "content", add(Part.QUESTION, mark(), ""));
    }
    if (turn == 'R') {
      // The quote shows whether the text is written as a string of JSON.
      String id = id();
      return object(
          "role", "tool", "content", add(Part.RESULT, mark() + "\"x", id), "tool_call_id", id);
    }
    Map<String, Object> message = object("role", "assistant", "content", "");
    if ("TNO".indexOf(turn) >= 0) {
      message.put("reasoning_content", add(Part.THOUGHT, mark(), ""));
    }
    if ("AT".indexOf(turn) >= 0) {
      message.put("content", add(Part.ANSWER, mark(), ""));
      return message;
    }
    if ("MO".indexOf(turn) >= 0) {
      message.put("content", add(Part.REMARK, mark(), ""));
    }
    message.put("tool_calls", turn == 'D' ? List.of(call(), call()) : List.of(call()));
    return message;
  }

  private Map<String, Object> call() {
    String id = id();
    Object name = add(Part.NAME, mark(), id);
    Object arguments = add(Part.ARGUMENTS, object("a", mark(), "b", 1), "");
    return object(
        "id", id, "type", "function", "function", object("name", name, "arguments", arguments));
  }

  private Object add(Part part, Object value, String id) {
    items.add(new Item(part, messages.size(), value, id));
    return value;
  }

  private String mark() {
    return MARK + "Part" + items.size() + "x";
  }

  /** Mistral's templates want nine letters and digits. */
  private String id() {
    return Texts.format("%sId%04d", MARK, items.size());
  }

  private static Map<String, Object> tool(String name) {
    Object properties = object("a", object("type", "string", "description", "One"));
    Object parameters =
        object("type", "object", "properties", properties, "required", List.of("a"));
    return object(
        "type",
        "function",
        "function",
        object("name", name, "description", "Two", "parameters", parameters));
  }

  /** Templates can see the order of the keys. */
  private static Map<String, Object> object(Object... keysAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      object.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    return object;
  }

  private static String json(Object value, boolean indented) {
    return Template.of(indented ? "{{ x | tojson(indent=4) }}" : "{{ x | tojson }}")
        .rendering(Map.of("x", value))
        .text();
  }

  /** Empty unless the template lists tools in JSON. */
  static Optional<ToolList> toolList(ChatTokenizer template) {
    String text = new SampleChat("Q", new Mode(false, true, false)).text(template);
    for (boolean indented : new boolean[] {false, true}) {
      String first = json(TWO_TOOLS.getFirst(), indented);
      String second = json(TWO_TOOLS.getLast(), indented);
      int from = text.indexOf(first);
      int to = text.indexOf(second, from);
      if (from >= 0 && to >= 0) {
        String separator = text.substring(from + first.length(), to);
        return Optional.of(new ToolList(first + separator + second, separator, indented));
      }
    }
    return Optional.empty();
  }

  /** What the template writes; empty if it rejects the chat. */
  String text(ChatTokenizer template) {
    Map<String, Object> variables = object("add_generation_prompt", prompts);
    if (mode.tools()) {
      variables.put("tools", TWO_TOOLS);
    }
    if (mode.brief()) {
      variables.put("enable_thinking", false);
    }
    try {
      return template.render(messages, variables).text();
    } catch (IllegalArgumentException rejected) {
      return "";
    }
  }

  /** The text before each part; nothing unless each is written once, and in order. */
  List<Map.Entry<Place, Written>> read(ChatTokenizer template, Optional<ToolList> tools) {
    String all = text(template);
    String rest = tools.map(list -> all.replace(list.text(), TOOLS)).orElse(all);
    List<Map.Entry<Place, Written>> found = new ArrayList<>();
    Part after = Part.START;
    String earlierId = "";
    for (Item item : items) {
      int at = item.message();
      Place place =
          new Place(item.part(), after, at >= lastQuestion, at == messages.size() - 1, mode);
      boolean json =
          item.part() == Part.ARGUMENTS
              || (item.part() == Part.RESULT && rest.contains(json(item.value(), false)));
      String value = json ? json(item.value(), false) : item.value().toString();
      int start = item.part() == Part.END ? rest.length() : rest.indexOf(value);
      if (start < 0 && Stream.of(Part.THOUGHT, Part.REMARK).anyMatch(item.part()::equals)) {
        found.add(Map.entry(place, new Written("", Form.DROPPED)));
        continue;
      }
      String before = start < 0 ? MARK : rest.substring(0, start);
      before = item.id().isEmpty() ? before : before.replace(item.id(), OWN_ID);
      before = earlierId.isEmpty() ? before : before.replace(earlierId, EARLIER_ID);
      if (before.contains(MARK)) {
        return List.of();
      }
      found.add(Map.entry(place, new Written(before, json ? Form.JSON : Form.TEXT)));
      rest = rest.substring(start + value.length());
      after = item.part();
      earlierId = item.id().isEmpty() ? earlierId : item.id();
    }
    return found;
  }
}
