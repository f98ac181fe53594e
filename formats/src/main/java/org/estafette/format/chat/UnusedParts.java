package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.format.chat.Chat.Turn;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a chat has and its template does not show, by rendering it with a change. Thread-safe.
 */
final class UnusedParts {
  /** Fields that APIs need for their own bookkeeping, and that teach a model nothing. */
  private static final Set<String> HARMLESS =
      Set.of("role", "tool_call_id", "id", "index", "type", "annotations");

  private static final String TOOLS = "tools";
  private static final String CALLS = "tool_calls";
  private static final String FURTHER_CALLS = "further tool_calls of an answer";
  private static final List<String> NEEDED =
      List.of(CALLS, FURTHER_CALLS, "tool turns", "user turns");

  private final ChatRenderer renderer;
  private final Map<String, Boolean> named = new ConcurrentHashMap<>();

  UnusedParts(ChatRenderer renderer) {
    this.renderer = renderer;
  }

  /**
   * The names of what is missing.
   *
   * @param text the chat as the template renders it
   * @param prompting whether that is the prompt for a further answer
   */
  Set<String> missing(Chat chat, String text, boolean prompting) {
    Set<String> fields = new HashSet<>(chat.variables().keySet());
    for (Turn turn : chat.turns()) {
      turn.fields().keySet().stream()
          .filter(name -> !(name.equals("name") && turn.role().equals("tool")))
          .forEach(fields::add);
    }
    fields.removeIf(name ->
        name.equals(TOOLS) || name.equals(CALLS)
            ? !renderer.attempt(without(name, chat), prompting).equals(text)
            : named.computeIfAbsent(name, this::isNamed));
    fields.addAll(missingTurns(chat, prompting));
    return fields;
  }

  /**
   * Without its calls, a chat teaches the model not to call. Without their results or the user's
   * words, it teaches the model to make its answers up.
   *
   * @throws IllegalArgumentException if the template leaves out any of these
   */
  static void check(Set<String> leftOut) {
    List<String> needed = NEEDED.stream().filter(leftOut::contains).toList();
    if (!needed.isEmpty()) {
      throw new IllegalArgumentException(
          "the chat template leaves out "
              + VisibleText.listed(needed)
              + " (expected a template that writes them; give one with --chat-template)");
    }
  }

  /**
   * Whether an answer is written with its tool calls, if it has any. Without them, it would teach
   * the model not to call.
   *
   * @param leftOut what the template is known to leave out; more may be added
   */
  static boolean showsCalls(Turn turn, String written, Set<String> leftOut) {
    if (!(turn.fields().get(CALLS) instanceof List<?> calls)) {
      return true;
    }
    int shown = 0;
    int from = 0;
    for (Object call : calls) {
      int at = written.indexOf(functionName(call), from);
      shown += at < 0 ? 0 : 1;
      from = at < 0 ? from : at + 1;
    }
    if (shown == 0) {
      return !leftOut.contains(CALLS);
    }
    if (shown < calls.size()) {
      leftOut.add(FURTHER_CALLS);
    } else if (!turn.text().contains(Thinking.CLOSE) && !written.contains(turn.text().strip())) {
      leftOut.add("text beside tool_calls");
    }
    return true;
  }

  private static String functionName(@Nullable Object call) {
    if (!(call instanceof Map<?, ?> map)) {
      return "";
    }
    return map.get("name") instanceof String name ? name : functionName(map.get("function"));
  }

  private static Chat without(String field, Chat chat) {
    Map<String, Object> variables = new HashMap<>(chat.variables());
    variables.remove(field);
    return new Chat(chat.turns().stream().map(turn -> turn.without(field)).toList(), variables);
  }

  /** One rendering serves for all turns, since each gets a mark of its own. */
  private Set<String> missingTurns(Chat chat, boolean prompting) {
    List<Turn> marked = new ArrayList<>();
    for (Turn turn : chat.turns()) {
      marked.add(hasText(turn) ? turn.with("content", mark(marked.size())) : turn);
    }
    String text = renderer.attempt(chat.with(marked), prompting);
    Set<String> roles = new HashSet<>();
    for (int i = 0, from = 0; i < marked.size() && !text.isEmpty(); i++) {
      if (hasText(chat.turns().get(i))) {
        int at = text.indexOf(mark(i), from);
        from = Math.max(from, at);
        if (at < 0 && !text.contains(mark(i))) {
          roles.add(marked.get(i).role() + " turns");
        }
      }
    }
    return roles;
  }

  private static boolean hasText(Turn turn) {
    return !turn.isAssistants() && !turn.text().isBlank();
  }

  /** Digits, which no template would trim, escape or capitalise. */
  private static String mark(int turn) {
    return "80357" + turn + "75308";
  }

  private boolean isNamed(String field) {
    return HARMLESS.contains(field)
        || Thinking.FIELDS.contains(field) // The encoder looks for the reasoning itself.
        || renderer.names(field);
  }
}
