package org.estafette.format.gguf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.estafette.algorithm.tokenizer.Tokenizer;

/**
 * The fixed texts that a chat template puts around plain messages. They are found by rendering
 * conversations, so no template has to be known.
 *
 * @param system how a chat with a system message begins; empty if the template takes none
 * @param beforeQuestion how any other chat begins, with the default system message if there is one
 * @param beforeAnswer between a question and an earlier answer
 * @param afterAnswer between an answer and the next question
 * @param prompt after the last question
 */
record ChatFormat(
    Optional<Around> system,
    String beforeQuestion,
    String beforeAnswer,
    String afterAnswer,
    String prompt) {
  private static final String MARK = "Zq7MessageZq7";

  /** The texts before a system message, and between it and the first question. */
  record Around(String before, String after) {}

  /** Empty if the tokenizer has no template, or its turns are not all written alike. */
  static Optional<ChatFormat> of(Tokenizer tokenizer) {
    List<String> turns = around(tokenizer, "user", "assistant", "user", "assistant", "user");
    if (turns.isEmpty()
        || !turns.subList(1, 3).equals(turns.subList(3, 5))
        || !around(tokenizer, "user").equals(List.of(turns.getFirst(), turns.getLast()))) {
      return Optional.empty();
    }
    List<String> first = around(tokenizer, "system", "user");
    List<String> later = around(tokenizer, "system", "user", "assistant", "user");
    Optional<Around> system = Optional.empty();
    if (!first.isEmpty()) {
      if (!later.equals(
          List.of(first.get(0), first.get(1), turns.get(1), turns.get(2), turns.getLast()))) {
        return Optional.empty();
      }
      system = Optional.of(new Around(first.get(0), first.get(1)));
    }
    return Optional.of(
        new ChatFormat(system, turns.getFirst(), turns.get(1), turns.get(2), turns.getLast()));
  }

  /** The texts before, between and after messages; none unless each is written once, in order. */
  private static List<String> around(Tokenizer tokenizer, String... roles) {
    List<ChatMessage> messages = new ArrayList<>();
    for (String role : roles) {
      messages.add(new ChatMessage(role, MARK + messages.size()));
    }
    String rest;
    try {
      rest = tokenizer.chat(messages).orElse("");
    } catch (IllegalArgumentException rejected) {
      return List.of();
    }
    List<String> texts = new ArrayList<>();
    for (ChatMessage message : messages) {
      String[] parts = rest.split(Pattern.quote(message.content()), -1);
      if (parts.length != 2) {
        return List.of();
      }
      texts.add(parts[0]);
      rest = parts[1];
    }
    texts.add(rest);
    return texts;
  }
}
