package org.estafette.format.chat;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.random.CounterRandom;

/**
 * A hash that tells which records ask the same: of all up to the last question that is answered. It
 * is of texts, since the last tokens of a prompt can depend on its answer.
 */
final class PromptKey {
  private PromptKey() {}

  static long of(ChatRecord content) {
    return switch (content) {
      case ChatRecord.Untemplated plain -> hash(0, plain.prompt().strip());
      case ChatRecord.Preferred pair -> of(pair.prompt(), pair.prompt().turns().size());
      case ChatRecord.Single(Chat chat) -> of(chat, asked(chat.turns()));
    };
  }

  private static long of(Chat chat, int asked) {
    // The hash code of a map does not depend on the order of its keys.
    long key = chat.variables().hashCode();
    for (Chat.Turn turn : chat.turns().subList(0, asked)) {
      key =
          hash(
              key + Objects.hash(turn.role(), turn.fields().get("tool_calls")),
              turn.text().strip());
    }
    return key;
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
