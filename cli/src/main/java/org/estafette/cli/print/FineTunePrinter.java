package org.estafette.cli.print;

import java.io.PrintStream;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.record.RewardText;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.HeldOutQuestion;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.TaskScores;
import org.jspecify.annotations.Nullable;

/** Prints what a fine-tune has achieved: answers and losses before and after. */
public final class FineTunePrinter {
  private static final int SHOWN_CHARACTERS = 300;

  /** White space, and characters that would command the terminal or reorder its line. */
  private static final Pattern NOT_TEXT =
      Pattern.compile("[\\s\\p{Cc}\\p{Zl}\\p{Zp}\\u202A-\\u202E\\u2066-\\u2069]+");

  private FineTunePrinter() {}

  static void print(PrintStream out, FineTuneResult result) {
    HeldOutQuestion question = result.question();
    if (question != null && result.answer() != null) {
      text(out, "question", question.prompt(), true);
      if (result.rewards() == null || !question.expected().isEmpty()) {
        text(out, "expected", question.expected(), false);
      }
      text(out, "before", question.before(), false);
      text(out, "now", result.answer(), false);
    }
    if (result.after() != null) {
      out.printf(
          Locale.ROOT,
          "  result    validation loss %s before, %.3f %s, on %s%n",
          result.before() == null ? "not measured" : Texts.format("%.3f", result.before()),
          result.after(),
          result.complete() ? "after" : "so far",
          result.measuredOn());
    }
    TaskScores scores = result.score();
    if (scores != null) {
      scores.output().forEach(line -> out.println("  function  " + line));
      metrics(out, scores.before(), " before");
      metrics(out, scores.after(), " after");
      out.println("  score     " + scores);
    }
  }

  /** Prints what a reward function has given to {@code log_metric}. */
  public static void metrics(PrintStream out, @Nullable TaskScore score, String when) {
    if (score != null) {
      score
          .metrics()
          .forEach((name, value) ->
              text(out, "metric", Texts.format("%s %.6g%s", name, value, when), false));
    }
  }

  public static void warnings(PrintStream out, List<String> warnings) {
    warnings.forEach(text -> out.println(Notice.of(Label.WARNING, text).aligned().indented()));
  }

  /**
   * Prints a text as one line.
   *
   * @param end whether to keep the end of a long text, and not its beginning
   */
  public static void text(PrintStream out, String label, @Nullable String text, boolean end) {
    if (text != null) {
      out.println(line(label, text, end));
    }
  }

  /** The lines for the first problem of these answers, with its best and its worst answer. */
  static List<String> answers(List<RewardedAnswer> all) {
    if (all.isEmpty()) {
      return List.of();
    }
    String problem = all.getFirst().question();
    List<RewardedAnswer> ranked =
        all.stream()
            .filter(a -> a.question().equals(problem))
            .sorted(Comparator.comparingDouble(a -> -a.reward()))
            .toList();
    return Stream.concat(
            Stream.of(line("problem", problem, true)),
            Stream.of(ranked.getFirst(), ranked.getLast())
                .distinct()
                .map(a ->
                    line(
                        "answer",
                        "[" + RewardText.mark(a) + "] " + withVisibleSpace(a.answer()),
                        false)))
        .toList();
  }

  /** White space may be all that tells a right answer from a wrong one. */
  private static String withVisibleSpace(String answer) {
    return answer.replace("\n", "\\n").replace("\t", "\\t").replaceAll("(?<= ) ", "·");
  }

  private static String line(String label, String text, boolean end) {
    String line = NOT_TEXT.matcher(text).replaceAll(" ").strip();
    int excess = line.codePointCount(0, line.length()) - SHOWN_CHARACTERS;
    if (excess > 0) {
      line =
          end
              ? "… " + line.substring(line.offsetByCodePoints(0, excess))
              : line.substring(0, line.offsetByCodePoints(0, SHOWN_CHARACTERS)) + " …";
    }
    return Texts.format("  %-9s %s", label, line.isEmpty() ? "(nothing)" : line);
  }
}
