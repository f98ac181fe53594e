package org.estafette.actor.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.estafette.actor.record.HeldOutQuestion;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.data.Routing;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.tokenizer.ChatTurns;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.train.Scorer;
import org.jspecify.annotations.Nullable;

/** The held-out example whose last answer the model writes at each sample. */
final class ChosenQuestion {
  /** A sampled token is expensive, so an example with an answer up to this length is preferred. */
  private static final int SHORT_ANSWER = 48;

  /** Room for an answer besides the expected one's length. */
  private static final int SPARE_TOKENS = 24;

  /** Of a longer prompt, only the end is shown. */
  private static final int SHOWN_CHARACTERS = 2000;

  private final Tokenizer tokenizer;
  private final int[] prompt;
  private final int[] firstPrompt;
  private final int[] expected;
  private final Set<Integer> stops;

  private ChosenQuestion(Example example, Tokenizer tokenizer) {
    int end = answerEnd(example);
    int start = answerStart(example, end);
    this.tokenizer = tokenizer;
    this.prompt = example.tokens(0, start);
    this.firstPrompt = Routing.prompt(example);
    this.stops = new HashSet<>(ChatTurns.stops(tokenizer));
    int stop = start;
    while (stop < end && !stops.contains(example.token(stop))) {
      stop++;
    }
    this.expected = example.tokens(start, stop);
  }

  /**
   * The first example with a short answer, or else the one with the shortest; of preferences, only
   * the chosen answers are eligible.
   *
   * @return null if no example has a prompt
   */
  static @Nullable ChosenQuestion of(Examples examples, Tokenizer tokenizer) {
    List<Example> all = examples.validation();
    Example chosen = null;
    int shortest = Integer.MAX_VALUE;
    for (int i = 0; i < all.size() && shortest > SHORT_ANSWER; i += examples.paired() ? 2 : 1) {
      int end = answerEnd(all.get(i));
      int start = answerStart(all.get(i), end);
      if (start > 1 && end - start < shortest) {
        shortest = end - start;
        chosen = all.get(i);
      }
    }
    return chosen == null ? null : new ChosenQuestion(chosen, tokenizer);
  }

  /** The prompt of the chat's first answer. */
  int[] firstPrompt() {
    return firstPrompt;
  }

  private static int answerEnd(Example example) {
    int end = example.length();
    while (end > 0 && !example.counts(end - 1)) {
      end--;
    }
    return end;
  }

  private static int answerStart(Example example, int end) {
    int start = end;
    while (start > 0 && example.counts(start - 1)) {
      start--;
    }
    return start;
  }

  /**
   * The question as text.
   *
   * @param before the untrained model's answer; null if it is not known
   */
  HeldOutQuestion text(@Nullable String before) {
    String question = ChatTurns.withoutFrame(tokenizer, tokenizer.decode(prompt));
    int excess = question.codePointCount(0, question.length()) - SHOWN_CHARACTERS;
    if (excess > 0) {
      question = "…" + question.substring(question.offsetByCodePoints(0, excess));
    }
    return new HeldOutQuestion(question, tokenizer.decode(expected).strip(), before);
  }

  /** The likeliest answer, ending in "…" if it is cut off after {@code limit} tokens or fewer. */
  @Nullable String answer(Scorer loaded, int limit) {
    TextGenerator generator = loaded.generator();
    if (generator == null) {
      return null;
    }
    int most = Math.min(limit, expected.length + SPARE_TOKENS);
    int[] answer = generator.generate(prompt, most, Sampling.greedy(), stops, token -> {});
    return answer.length < most
        ? tokenizer.decode(answer).strip()
        : tokenizer.settled(answer).strip() + " …";
  }
}
