package org.estafette.training.score;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.chat.Question;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.RewardsSection;

/** Makes the judge for a score's name. */
record Judges(ToolCalls calls, Set<String> columns, RewardProcess process) {
  static final String TOOL_CALL = "tool-call";
  private static final String REGEX = "regex:";

  Judges(AnswerParser parser, List<Question> questions, RewardProcess process) {
    this(
        new ToolCalls(
            parser.calls(),
            questions.stream()
                .flatMap(question -> question.calls().stream())
                .collect(Collectors.toSet())),
        questions.isEmpty() ? Set.of() : questions.getFirst().columns().keySet(),
        process);
  }

  /** {@code timeout} gives a function's time limit for a number of answers. */
  Judge of(String score, IntFunction<Duration> timeout) {
    if (EvaluationSection.isReward(score)) {
      String function = score.substring(score.lastIndexOf(':') + 1);
      var target = new RewardProcess.Target(RewardsSection.fileOf(score), function, columns);
      return new RewardFunction(target, calls, process, timeout);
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
