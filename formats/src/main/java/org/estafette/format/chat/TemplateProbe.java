package org.estafette.format.chat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.format.chat.Chat.Turn;
import org.estafette.format.tokenizer.ChatTokenizer;

/**
 * Shows how a chat template writes made-up answers. Each text begins after the words of the
 * question, and is empty if the template rejects the chat.
 */
public final class TemplateProbe {
  private static final Turn QUESTION = Turn.of("user", ChatRenderer.PLACEHOLDER);

  private final ChatRenderer renderer;
  private final Map<String, Object> variables;

  /**
   * @param variables for the template, such as {@code tools}
   */
  public TemplateProbe(ChatTokenizer tokenizer, Map<String, Object> variables) {
    this.renderer = new ChatRenderer(tokenizer, false);
    this.variables = variables;
  }

  /** The end of the prompt for an answer. */
  public String prompt() {
    return written(List.of(QUESTION), true);
  }

  /** The end of a chat whose last turn is an answer with these fields. */
  public String answer(Map<String, Object> fields) {
    Map<String, Object> all = new LinkedHashMap<>(Turn.of(Chat.ASSISTANT, "").fields());
    all.putAll(fields);
    return written(List.of(QUESTION, new Turn(all, true, List.of())), false);
  }

  private String written(List<Turn> turns, boolean prompting) {
    String text = renderer.attempt(renderer.adapted(new Chat(turns, variables)), prompting);
    int at = text.lastIndexOf(ChatRenderer.PLACEHOLDER);
    return at < 0 ? "" : text.substring(at + ChatRenderer.PLACEHOLDER.length());
  }
}
