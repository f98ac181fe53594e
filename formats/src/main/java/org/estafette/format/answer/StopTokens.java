package org.estafette.format.answer;

import static org.estafette.format.answer.Specimens.NUMBER;
import static org.estafette.format.answer.Specimens.TEXT;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.ChatTurns;
import org.estafette.algorithm.tokenizer.Tokenizer;

/**
 * Finds the tokens at which an answer is over: the tokenizer's own, and those with which the
 * template closes a chat's last turn. A base model's files do not name the latter. Earlier turns
 * are no guide: gpt-oss closes them with the token that also ends its reasoning.
 */
final class StopTokens {
  private StopTokens() {}

  static Set<Integer> of(Tokenizer tokenizer, Specimens written) {
    Set<Integer> inside = new HashSet<>();
    inside.addAll(markup(tokenizer, Specimens.before(TEXT, written.reasoned())));
    inside.addAll(markup(tokenizer, Specimens.between(NUMBER, NUMBER, written.twoCalls())));

    Set<Integer> stops = new HashSet<>(tokenizer.stops());
    List<Integer> closing = markup(tokenizer, Specimens.after(TEXT, written.plain()));
    if (closing.isEmpty()) {
      // As in GLM, the turn lasts until the next one begins.
      IntStream.of(tokenizer.encode(ChatTurns.afterEarlierAnswer(tokenizer).stripLeading()))
          .filter(token -> isMarkup(tokenizer, token) || !tokenizer.decode(token).isBlank())
          .limit(1)
          .filter(token -> isMarkup(tokenizer, token) && !inside.contains(token))
          .forEach(stops::add);
      return Set.copyOf(stops);
    }
    closing.stream().filter(token -> !inside.contains(token)).limit(1).forEach(stops::add);
    List<Integer> afterCall = markup(tokenizer, Specimens.after(NUMBER, written.oneCall()));
    if (!afterCall.isEmpty()
        && afterCall.stream().noneMatch(stops::contains)
        && !inside.contains(afterCall.getLast())) {
      stops.add(afterCall.getLast());
    }
    return Set.copyOf(stops);
  }

  private static List<Integer> markup(Tokenizer tokenizer, String text) {
    return IntStream.of(tokenizer.encode(text))
        .filter(t -> isMarkup(tokenizer, t))
        .boxed()
        .toList();
  }

  /** Not every tokenizer declares its tags special. */
  private static boolean isMarkup(Tokenizer tokenizer, int token) {
    // Between two letters, only a special token leaves no trace; alone, a space may not either.
    int[] letter = tokenizer.encode("a");
    int last = letter[letter.length - 1];
    return tokenizer.decode(last, token, last).equals(tokenizer.decode(last, last))
        || tokenizer.decode(token).matches("<\\S+>|\\[\\S+]");
  }
}
