package org.estafette.training.validation;

import java.util.List;
import org.estafette.algorithm.data.Documents;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.tokenizer.ChatTurns;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.train.Scorer;
import org.estafette.format.answer.AnswerParser;
import org.estafette.training.record.summary.HeldOutQuestion;
import org.jspecify.annotations.Nullable;

/** The held-out example whose last answer the model writes at each sample. */
final class ChosenQuestion {
  /** A sampled token is expensive, so an example with an answer up to this length is preferred. */
  private static final int SHORT_ANSWER = 48;

  /** Room for an answer besides the expected one's length. */
  private static final int SPARE_TOKENS = 24;

  /** A model that writes so many tokens after the whole expected answer does not end. */
  private static final int ENDLESS = 64;

  /** Of a longer prompt, only the end is shown. */
  private static final int SHOWN_CHARACTERS = 2000;

  private final Tokenizer tokenizer;
  private final int[] prompt;
  private final int[] firstPrompt;
  private final int[] expected;
  private final AnswerParser parser;

  /** The prompt and the expected answer; null if the context has cut that. */
  private final int @Nullable [] answered;

  private boolean lastWasCut;

  private ChosenQuestion(Example example, Tokenizer tokenizer, int context) {
    int end = example.answerEnd();
    int start = example.answerStart();
    this.tokenizer = tokenizer;
    this.prompt = example.tokens(0, start);
    this.firstPrompt = Documents.prompt(example);
    this.parser = new AnswerParser(tokenizer);
    this.expected = parser.untilStop(example.tokens(start, end));
    int stop = start + expected.length;
    this.answered = stop < context ? example.tokens(0, stop) : null;
  }

  /**
   * The first example with a short answer, or else the one with the shortest; of preferences, only
   * the chosen answers are eligible.
   *
   * @return null if no example has a prompt
   */
  static @Nullable ChosenQuestion of(Examples examples, Tokenizer tokenizer, int context) {
    List<Example> all = examples.validation();
    Example chosen = null;
    int shortest = Integer.MAX_VALUE;
    for (int i = 0; i < all.size() && shortest > SHORT_ANSWER; i += examples.paired() ? 2 : 1) {
      int end = all.get(i).answerEnd();
      int start = all.get(i).answerStart();
      if (start > 1 && end - start < shortest) {
        shortest = end - start;
        chosen = all.get(i);
      }
    }
    return chosen == null ? null : new ChosenQuestion(chosen, tokenizer, context);
  }

  /** The prompt of the chat's first answer. */
  int[] firstPrompt() {
    return firstPrompt;
  }

  /** The question as text, with the untrained model's answer {@code before} if that is known. */
  HeldOutQuestion text(@Nullable String before) {
    String question = ChatTurns.withoutFrame(tokenizer, tokenizer.decode(prompt));
    int excess = question.codePointCount(0, question.length()) - SHOWN_CHARACTERS;
    if (excess > 0) {
      question = "…" + question.substring(question.offsetByCodePoints(0, excess));
    }
    return new HeldOutQuestion(
        question, parser.parseLike(expected, prompt, expected).shown(), before);
  }

  /** The likeliest answer, ending in "…" if it is cut off after {@code limit} tokens or fewer. */
  @Nullable String answer(Scorer loaded, int limit) {
    TextGenerator generator = loaded.generator();
    if (generator == null) {
      return null;
    }
    int most = Math.min(limit, expected.length + SPARE_TOKENS);
    int[] answer = greedy(generator, prompt, most);
    if (answer.length == most
        && most < limit
        && !parser.parse(prompt, answer).reasoning().isEmpty()) {
      most = limit;
      answer = greedy(generator, prompt, most);
    }
    lastWasCut = answer.length == most;
    String shown = parser.parseLike(expected, prompt, answer).shown();
    // The last character may still lack some bytes.
    return lastWasCut ? shown.replaceFirst("\uFFFD+$", "").strip() + " …" : shown;
  }

  private int[] greedy(TextGenerator generator, int[] text, int most) {
    return generator.generate(text, most, Sampling.greedy(), parser.stops(), _ -> {});
  }

  /**
   * Whether the model of the last {@link #answer} does not stop. That answer may only have been too
   * long for its limit, so the model is also given the expected one, which it just has to end.
   */
  boolean isEndless(Scorer loaded) {
    TextGenerator generator = loaded.generator();
    return lastWasCut
        && answered != null
        && generator != null
        && greedy(generator, answered, ENDLESS).length == ENDLESS;
  }
}
