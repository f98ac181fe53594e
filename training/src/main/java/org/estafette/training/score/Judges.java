package org.estafette.training.score;

import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.chat.Question;
import org.estafette.training.config.EvaluationSection;

/** Makes the judge for a score's name. */
record Judges(ToolCalls calls, RewardProcess process) {
  static final String TOOL_CALL = "tool-call";
  private static final String REGEX = "regex:";

  Judges(AnswerParser parser, Stream<Question> questions, RewardProcess process) {
    this(
        new ToolCalls(
            parser.calls(),
            questions.flatMap(question -> question.calls().stream()).collect(Collectors.toSet())),
        process);
  }

  /**
   * @param timeout of a function, for a number of answers
   */
  Judge of(String score, IntFunction<Duration> timeout) {
    if (EvaluationSection.isReward(score)) {
      return new RewardFunction(score, calls, process, timeout);
    }
    return switch (score) {
      case "exact" -> Comparison.exact();
      case "number" -> new SameNumber();
      case "json" -> Comparison.json();
      case TOOL_CALL -> calls;
      default -> Comparison.regex(score.substring(REGEX.length()));
    };
  }
}
