package org.estafette.format.chat;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.random.CounterRandom;

/**
 * Hashes that tell which records ask the same. They are of texts, since the last tokens of a prompt
 * can depend on its answer.
 *
 * @param prompt of all up to the last question that is answered
 * @param whole of the answer too; in a preference, of the chosen one
 */
record RecordKeys(long prompt, long whole) {
  static RecordKeys of(ChatRecord content) {
    return switch (content) {
      case ChatRecord.Untemplated(String text, List<String> answers) ->
          new RecordKeys(hash(0, text.strip()), hash(0, text + answers.getFirst()));
      case ChatRecord.Preferred pair ->
          of(pair.prompt().followedBy(pair.chosen()), pair.prompt().turns().size());
      case ChatRecord.Single(Chat chat) -> of(chat, asked(chat.turns()));
    };
  }

  private static RecordKeys of(Chat chat, int asked) {
    // The hash code of a map does not depend on the order of its keys.
    long prompt = chat.variables().hashCode();
    long whole = prompt;
    for (int i = 0; i < chat.turns().size(); i++) {
      Chat.Turn turn = chat.turns().get(i);
      if (i < asked) {
        prompt =
            hash(
                prompt + Objects.hash(turn.role(), turn.fields().get("tool_calls")),
                turn.text().strip());
      }
      whole = hash(whole + turn.fields().hashCode(), turn.text());
    }
    return new RecordKeys(prompt, whole);
  }

  /** Calls of tools and their results are part of the answer. */
  private static int asked(List<Chat.Turn> turns) {
    int end = turns.size();
    while (end > 0 && !turns.get(end - 1).isAssistants()) {
      end--;
    }
    while (end > 0 && !Set.of("user", "system").contains(turns.get(end - 1).role())) {
      end--;
    }
    return end > 0 ? end : turns.size();
  }

  private static long hash(long before, String text) {
    return CounterRandom.key(before, CounterRandom.key(text));
  }
}
