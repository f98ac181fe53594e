package org.estafette.algorithm.tokenizer;

import java.util.List;

/** Finds out what a chat template writes around a turn, by rendering a made-up conversation. */
public final class ChatTurns {
  private static final String MARK = "Zq7Marker";

  private ChatTurns() {}

  /** Whether the tokenizer can render a question. */
  public static boolean hasTemplate(Tokenizer tokenizer) {
    return !render(tokenizer, List.of(new ChatMessage("user", MARK))).isEmpty();
  }

  /** What follows the text of an answer once the user asks again; empty without a template. */
  public static String afterEarlierAnswer(Tokenizer tokenizer) {
    ChatMessage question = new ChatMessage("user", "?");
    String text =
        render(tokenizer, List.of(question, new ChatMessage("assistant", MARK), question));
    int at = text.indexOf(MARK);
    return at < 0 ? "" : text.substring(at + MARK.length());
  }

  /**
   * A decoded prompt without what the template puts around a single question, such as its default
   * system message and the names of the roles.
   */
  public static String withoutFrame(Tokenizer tokenizer, String prompt) {
    String rendered = render(tokenizer, List.of(new ChatMessage("user", MARK)));
    String frame = tokenizer.decode(tokenizer.encode(rendered));
    int at = frame.indexOf(MARK);
    String text = prompt.strip();
    if (at < 0) {
      return text;
    }
    String opening = frame.substring(0, at).stripLeading();
    String closing = frame.substring(at + MARK.length()).stripTrailing();
    int from = text.startsWith(opening) ? opening.length() : 0;
    int to = text.endsWith(closing) ? text.length() - closing.length() : text.length();
    return from < to ? text.substring(from, to).strip() : text;
  }

  /** Empty if there is no template, or if it refuses the conversation. */
  private static String render(Tokenizer tokenizer, List<ChatMessage> conversation) {
    try {
      return tokenizer.chat(conversation).orElse("");
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
