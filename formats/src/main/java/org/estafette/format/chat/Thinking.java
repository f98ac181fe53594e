package org.estafette.format.chat;

import java.util.List;
import org.estafette.format.chat.Chat.Turn;

/**
 * The reasoning of an answer, which stands in a field or at the beginning of its content.
 *
 * @param text without the space around it; empty if there is none
 */
record Thinking(String text) {
  static final String OPEN = "<think>";
  static final String CLOSE = "</think>";
  static final List<String> FIELDS = List.of("reasoning_content", "thinking", "reasoning");

  static Thinking of(Turn turn) {
    for (String field : FIELDS) {
      if (turn.fields().get(field) instanceof String text && !text.isBlank()) {
        return new Thinking(text.strip());
      }
    }
    String content = turn.text();
    String before = content.substring(0, Math.max(0, content.lastIndexOf(CLOSE))).strip();
    return new Thinking(before.startsWith(OPEN) ? before.substring(OPEN.length()).strip() : before);
  }

  /** Whether there is reasoning, and a text shows it. */
  boolean isIn(String written) {
    return !text.isEmpty() && written.contains(text);
  }

  /** The rest of the block that a prompt has opened, as DeepSeek-R1 and Qwen3 write it. */
  String afterOpening(String prompt) {
    return (prompt.endsWith(OPEN) ? "\n" : "") + text + "\n" + CLOSE + "\n\n";
  }
}
