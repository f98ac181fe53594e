package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
  private final boolean readsParts;

  ChatRenderer(ChatTokenizer tokenizer) {
    this.tokenizer = tokenizer;
    List<Turn> plain = List.of(Turn.of("user", "a"), Turn.of(Chat.ASSISTANT, PLACEHOLDER));
    List<Turn> typed =
        plain.stream()
            .map(turn -> turn.with("content", List.of(Map.of("type", "text", "text", turn.text()))))
            .toList();
    String expected = attempt(new Chat(plain, Map.of()), false);
    this.readsParts = attempt(new Chat(typed, Map.of()), false).equals(expected);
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
   * The chat as it is if the template can take it; otherwise with typed parts joined, and with tool
   * calls as transformers writes them, not as OpenAI does.
   *
   * @throws IllegalArgumentException if a role is unknown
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
      turns.add(joined ? turn.with("content", turn.text()) : turn);
    }
    boolean calls = turns.stream().anyMatch(turn -> turn.fields().containsKey("tool_calls"));
    return calls && attempt(chat.with(turns), false).isEmpty()
        ? chat.with(turns.stream().map(ChatRenderer::withParsedCalls).toList())
        : chat.with(turns);
  }

  private static Turn withParsedCalls(Turn turn) {
    Turn filled =
        turn.fields().get("content") instanceof Map<?, ?> result
            ? turn.with("content", JsonValues.written(result))
            : turn.fields().containsKey("content") ? turn : turn.with("content", "");
    return turn.fields().get("tool_calls") instanceof List<?> calls
        ? filled.with("tool_calls", calls.stream().map(ChatRenderer::parsed).toList())
        : filled;
  }

  private static Object parsed(Object call) {
    if (!(call instanceof Map<?, ?> given)) {
      return call;
    }
    Map<Object, Object> copy = new LinkedHashMap<>(given);
    copy.computeIfPresent("function", (name, function) -> parsed(function));
    copy.computeIfPresent("arguments", (name, arguments) -> JsonValues.unpacked(arguments));
    return copy;
  }

  /** Whether a word occurs in the template. */
  boolean names(String word) {
    return tokenizer.source().contains(word);
  }
}
