package org.estafette.training.score;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.tokenizer.ChatTurns;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.chat.Question;
import org.estafette.training.config.RunConfig;
import org.estafette.training.model.AnswerLimit;

/** Problems by their numbers, with the limits and the texts of their answers. Thread-safe. */
public final class Problems {
  private final List<Question> questions;
  private final Tokenizer tokenizer;
  private final AnswerParser parser;
  private final AnswerLimit limit;
  private final int context;

  /** The training problems of a run. */
  public Problems(RunConfig config, ExampleDataset data) {
    this(
        config,
        data.examples().training().stream()
            .map(Question::behind)
            .map(each -> judgedBy(config.rewards().scores(), each, data.tokenizer()))
            .toList(),
        data.tokenizer(),
        new AnswerParser(data.tokenizer()));
  }

  Problems(RunConfig config, List<Question> questions, Tokenizer tokenizer, AnswerParser parser) {
    this.questions = questions;
    this.tokenizer = tokenizer;
    this.parser = parser;
    this.limit = AnswerLimit.of(config, tokenizer);
    this.context = config.model().context();
  }

  /** Where JSON is compared, a list is the expected array, and no choice of answers. */
  static Question judgedBy(List<String> scores, Question question, Tokenizer tokenizer) {
    if (question.array().isEmpty() || !scores.contains("json")) {
      return question;
    }
    return question.expecting(
        IntStream.concat(IntStream.of(tokenizer.encode(question.array())), tokenizer.end().stream())
            .toArray());
  }

  /** Whether the data was read as problems. */
  public static boolean areIn(ExampleDataset data) {
    return data.examples().validation().stream().anyMatch(example -> example.origin() != null);
  }

  public List<Question> questions() {
    return questions;
  }

  public AnswerParser parser() {
    return parser;
  }

  public AnswerLimit limit() {
    return limit;
  }

  /** The most tokens of an answer, as far as the context has room for them. */
  public int answerTokens(Question question) {
    return Math.min(wantedTokens(question), context - question.prompt().length);
  }

  /** The same for an answer that begins with these tokens, and gets more if it reasons in them. */
  public int answerTokens(Question question, int[] begun) {
    int usual = answerTokens(question);
    return begun.length >= usual && parser.reasons(question.prompt(), Arrays.copyOf(begun, usual))
        ? reasonedTokens(question)
        : usual;
  }

  /** The most tokens of an answer that reasons. */
  public int reasonedTokens(Question question) {
    return Math.min(
        wantedTokens(question) + limit.reasoningTokens(), context - question.prompt().length);
  }

  /** The most tokens of an answer in any context. */
  public int wantedTokens(Question question) {
    return limit.tokens(
        question.alternatives().stream()
            .mapToInt(other -> tokenizer.encode(other).length + 1)
            .reduce(question.answer().length, Math::max));
  }

  /** Reads an answer to a problem. Its tokens end with the stop token, unless it was cut off. */
  public Answer answer(int problem, int[] sampled) {
    int[] tokens = parser.untilStop(sampled);
    return Answer.asExpected(questions.get(problem), parser)
        .rewritten(tokens, tokens.length < sampled.length, parser);
  }

  /** A question as the user has written it. */
  public String text(Question question) {
    return ChatTurns.withoutFrame(tokenizer, tokenizer.decode(question.prompt()));
  }
}
