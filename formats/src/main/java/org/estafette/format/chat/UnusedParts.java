package org.estafette.format.chat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.format.chat.Chat.Turn;

/** Finds what a chat has and its template does not show, such as tool calls. Thread-safe. */
final class UnusedParts {
  private static final List<String> REASONING =
      List.of("reasoning_content", "thinking", "reasoning");

  /** A piece of a message that no template would trim or escape. */
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9]{4,20}");

  private final ChatRenderer renderer;
  private final Map<String, Boolean> read = new ConcurrentHashMap<>();

  UnusedParts(ChatRenderer renderer) {
    this.renderer = renderer;
  }

  /**
   * @param text the chat as the template renders it
   */
  void report(Chat chat, String text, Consumer<String> leftOut) {
    Set<String> fields = new HashSet<>(chat.variables().keySet());
    Set<String> roles = new HashSet<>();
    for (Turn turn : chat.turns()) {
      fields.addAll(turn.fields().keySet());
      if (!turn.isAssistants() && roles.add(turn.role())) {
        Matcher word = WORD.matcher(turn.text());
        if (word.find() && !text.contains(word.group())) {
          leftOut.accept(turn.role() + " turns");
        }
      }
    }
    fields.stream().filter(name -> !read.computeIfAbsent(name, this::isRead)).forEach(leftOut);
  }

  private boolean isRead(String field) {
    return field.equals("role")
        || (REASONING.contains(field) ? REASONING : List.of(field))
            .stream().anyMatch(renderer::names);
  }
}
