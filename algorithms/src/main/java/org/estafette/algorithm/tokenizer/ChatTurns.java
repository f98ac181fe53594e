package org.estafette.algorithm.tokenizer;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds out what a chat template writes around a turn, by rendering a made-up conversation. */
public final class ChatTurns {
  private static final String MARK = "Zq7Marker";

  /** A token that is markup, though its tokenizer does not declare it special. */
  private static final Pattern MARKUP = Pattern.compile("<\\S+>|\\[\\S+]");

  private ChatTurns() {}

  /** Whether the tokenizer can render a question. */
  public static boolean hasTemplate(Tokenizer tokenizer) {
    return !render(tokenizer, List.of(new ChatMessage("user", MARK))).isEmpty();
  }

  /**
   * The tokens at which an answer is over: the tokenizer's own, and the one with which the template
   * ends the assistant's turn. A base model's files do not name the latter.
   */
  public static Set<Integer> stops(Tokenizer tokenizer) {
    Set<Integer> stops = new HashSet<>(tokenizer.stops());
    ChatMessage question = new ChatMessage("user", "?");
    String text =
        render(tokenizer, List.of(question, new ChatMessage("assistant", MARK), question));
    int at = text.indexOf(MARK);
    if (at < 0) {
      return stops;
    }
    for (int token : tokenizer.encode(text.substring(at + MARK.length()).stripLeading())) {
      // Between two letters, only a special token leaves no trace; alone, a space may not either.
      int[] letter = tokenizer.encode("a");
      int last = letter[letter.length - 1];
      String piece = tokenizer.decode(token);
      if (tokenizer.decode(last, token, last).equals(tokenizer.decode(last, last))
          || MARKUP.matcher(piece).matches()) {
        stops.add(token);
        break;
      }
      if (!piece.isBlank()) {
        break; // The turn ends in ordinary text, which may be part of an answer too.
      }
    }
    return stops;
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
