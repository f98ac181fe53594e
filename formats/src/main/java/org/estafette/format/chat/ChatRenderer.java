package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.estafette.format.chat.Chat.Turn;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.jinja.Rendering;

/** Gives chats to a template in the form that it understands. Thread-safe. */
final class ChatRenderer {
  /** Stands in for a message's text, to see where the template puts it. */
  static final String PLACEHOLDER = "\uE000placeholder\uE001";

  private static final Set<String> ROLES =
      Set.of("system", "developer", "user", Chat.ASSISTANT, "tool", "ipython", "function");

  private final ChatTokenizer tokenizer;
  private final boolean verbatim;
  private final boolean readsParts;
  private final boolean readsThinking;

  /** Whether the template writes arguments that are a text as they are, without quotes. */
  private final boolean copiesText;

  /** Whether it cannot write other arguments as JSON. */
  private final boolean needsText;

  ChatRenderer(ChatTokenizer tokenizer, boolean verbatim) {
    this.tokenizer = tokenizer;
    this.verbatim = verbatim;
    List<Turn> plain = List.of(Turn.of("user", "a"), Turn.of(Chat.ASSISTANT, PLACEHOLDER));
    List<Turn> typed =
        plain.stream()
            .map(turn -> turn.with("content", List.of(Map.of("type", "text", "text", turn.text()))))
            .toList();
    String expected = attempt(new Chat(plain, Map.of()), false);
    this.readsParts = attempt(new Chat(typed, Map.of()), false).equals(expected);
    Turn reasoned = Turn.of(Chat.ASSISTANT, "b").with(Thinking.FIELDS.getFirst(), PLACEHOLDER);
    this.readsThinking =
        attempt(new Chat(List.of(plain.getFirst(), reasoned), Map.of()), false)
            .contains(PLACEHOLDER);
    String ofObject = withCall(Map.of("k", "v"));
    this.copiesText = withCall("{\"k\": 1}").contains("{\"k");
    this.needsText = copiesText && (ofObject.isEmpty() || ofObject.contains("{'k'"));
  }

  private String withCall(Object arguments) {
    Object function = Map.of("name", "f", "arguments", arguments);
    Object call = Map.of("id", "123456789", "type", "function", "function", function);
    Turn answer = Turn.of(Chat.ASSISTANT, "").with("tool_calls", List.of(call));
    return attempt(new Chat(List.of(Turn.of("user", "a"), answer), Map.of()), false);
  }

  /**
   * @param prompting whether the beginning of the assistant's next turn is added
   * @throws IllegalArgumentException if the template rejects the chat
   */
  Rendering render(Chat chat, boolean prompting) {
    Map<String, Object> variables = new LinkedHashMap<>(chat.variables());
    variables.put("add_generation_prompt", prompting);
    return tokenizer.render(chat.turns().stream().map(Turn::fields).toList(), variables);
  }

  /** The text of a chat that we have made up or shortened; empty if the template rejects it. */
  String attempt(Chat chat, boolean prompting) {
    try {
      return render(chat, prompting).text();
    } catch (IllegalArgumentException rejected) {
      return "";
    }
  }

  /**
   * The chat with its typed parts and its tool calls as the template reads them. OpenAI has the
   * arguments of a call as a text, which most templates would quote once more.
   *
   * @throws IllegalArgumentException if a role is unknown, or arguments are no JSON
   */
  Chat adapted(Chat chat) {
    List<Turn> turns = new ArrayList<>();
    for (Turn turn : chat.turns()) {
      String role = turn.role();
      if (!ROLES.contains(role) && !names("'" + role + "'") && !names('"' + role + '"')) {
        throw new IllegalArgumentException(
            "a message has the role "
                + VisibleText.quoted(role)
                + " (expected system, user, assistant, tool, or one that the chat template names)");
      }
      boolean joined = !readsParts && turn.fields().get("content") instanceof List;
      Turn readable = joined ? turn.with("content", turn.text()) : turn;
      turns.add(verbatim ? readable : withCalls(withThinking(readable), this::forTemplate));
    }
    boolean calls = turns.stream().anyMatch(turn -> turn.fields().containsKey("tool_calls"));
    return calls && attempt(chat.with(turns), false).isEmpty()
        ? chat.with(turns.stream().map(this::inTextOnly).toList())
        : chat.with(turns);
  }

  /** A template with a place for reasoning would write an empty one before that of the content. */
  private Turn withThinking(Turn turn) {
    boolean inline =
        turn.isAssistants()
            && turn.pieces().isEmpty()
            && turn.text().stripLeading().startsWith(Thinking.OPEN)
            && turn.text().contains(Thinking.CLOSE)
            && Thinking.FIELDS.stream().noneMatch(turn.fields()::containsKey);
    if (!inline || !readsThinking) {
      return turn;
    }
    int end = turn.text().lastIndexOf(Thinking.CLOSE) + Thinking.CLOSE.length();
    return turn.with(Thinking.FIELDS.getFirst(), Thinking.of(turn).text())
        .with("content", turn.text().substring(end).stripLeading());
  }

  private Turn inTextOnly(Turn turn) {
    Turn filled =
        turn.fields().get("content") instanceof Map<?, ?> result
            ? turn.with("content", JsonValues.written(result))
            : turn;
    return verbatim
        ? withCalls(filled, any -> Objects.requireNonNull(JsonValues.unpacked(any)))
        : filled;
  }

  private Object forTemplate(Object arguments) {
    Object parsed =
        arguments instanceof String text && text.isBlank()
            ? Map.of()
            : JsonValues.unpacked(arguments);
    if (parsed instanceof String && copiesText) {
      return parsed; // Such as code for an interpreter.
    }
    if (parsed == null || parsed instanceof String) {
      throw new IllegalArgumentException(
          "a tool call has "
              + JsonValues.described(arguments)
              + " as arguments (expected an object in JSON)");
    }
    return needsText ? JsonValues.dumped(parsed) : parsed;
  }

  private static Turn withCalls(Turn turn, UnaryOperator<Object> arguments) {
    Turn filled = turn.fields().containsKey("content") ? turn : turn.with("content", "");
    return turn.fields().get("tool_calls") instanceof List<?> calls
        ? filled.with("tool_calls", calls.stream().map(c -> rewritten(c, arguments)).toList())
        : filled;
  }

  private static Object rewritten(Object call, UnaryOperator<Object> arguments) {
    if (!(call instanceof Map<?, ?> given)) {
      return call;
    }
    Map<Object, Object> copy = new LinkedHashMap<>(given);
    copy.computeIfPresent("function", (name, function) -> rewritten(function, arguments));
    copy.computeIfPresent("arguments", (name, value) -> arguments.apply(value));
    return copy;
  }

  boolean names(String word) {
    return tokenizer.source().contains(word);
  }
}
