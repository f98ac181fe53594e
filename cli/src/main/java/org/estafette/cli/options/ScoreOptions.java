package org.estafette.cli.options;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.cli.print.FineTunePrinter;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.notice.Texts;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.record.summary.ScoreWarnings;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.run.RunParts;
import org.estafette.training.score.Answer;
import org.estafette.training.score.AnswerFile;
import org.estafette.training.score.Marked;
import org.estafette.training.score.Scoring;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code evaluate --score}: has the model answer, and prints how much of that is right. */
public final class ScoreOptions {
  /** What {@code --score} takes, in {@code train} too. */
  public static final String SCORES =
      "exact, number, json, tool-call, regex:PATTERN, or FILE.py:FUNCTION for a reward function"
          + " of TRL.";

  public static final String ANSWER_TOKENS =
      "Maximum tokens of an answer that is scored. Default: twice those of the expected one, at"
          + " least 128, and up to 2,048 more for reasoning.";

  private static final int SHOWN = 3;

  @Option(
      names = "--score",
      paramLabel = "SCORE",
      description = "Have the model answer the chats, and print the share that is right: " + SCORES)
  @Nullable String score;

  @Option(
      names = "--answers",
      paramLabel = "FILE",
      description = "File for all answers of --score, in JSON Lines. Default: a temporary one.")
  @Nullable Path file;

  @Option(
      names = {"--answer-tokens", "--tokens"},
      paramLabel = "N",
      description = ANSWER_TOKENS)
  @Nullable Integer tokens;

  /** A function is called twice, and may print the same each time. */
  private final Consumer<Notice> notices =
      Notices.once(notice -> System.err.println(notice.line()));

  public boolean isGiven() {
    return score != null;
  }

  /** Takes the rewards of the model's run as the score. */
  public void byRewards() {
    score = EvaluationSection.BY_REWARDS;
  }

  /** The keys of these options, in place of those that the model's run had. */
  public Settings settings() {
    return settings(EvaluationSection.BY_REWARDS.equals(score) ? null : score, tokens);
  }

  /** The keys of {@code --score} and {@code --answer-tokens}, as far as those are given. */
  public static Settings settings(@Nullable String score, @Nullable Integer tokens) {

    if (tokens != null) {
      TypedValues.atLeast(1, "--answer-tokens", tokens);
    }
    return (score == null ? Settings.NONE : settings(score))
        .withOption("--answer-tokens", "evaluation.answer-tokens", tokens);
  }

  private static Settings settings(String score) {
    check(score);
    boolean reward = EvaluationSection.isReward(score);
    int colon = score.lastIndexOf(':');
    String located =
        reward ? Path.of(score.substring(0, colon)).toAbsolutePath() + score.substring(colon) : "";
    return Settings.NONE
        .withOption("--score", "evaluation.score", reward ? "" : score)
        .withOption("--score", "evaluation.reward", located);
  }

  private static void check(String score) {
    if (!EvaluationSection.isBuiltIn(score) && !EvaluationSection.isReward(score)) {
      throw new ConfigException(
          "--score " + score + " (expected " + SCORES.substring(0, SCORES.length() - 1) + ")");
    }
  }

  /** {@code ofLoss} is a given option that applies only to the loss; empty if there is none. */
  public void validate(String ofLoss) {
    if (score == null) {
      if (file != null || tokens != null) {
        throw new ConfigException(
            (file != null ? "--answers" : "--answer-tokens")
                + " without --score (expected both, or neither)");
      }
      return;
    }
    check(score);

    if (!ofLoss.isEmpty()) {
      throw new ConfigException("--score with " + ofLoss + " (expected only one of the two)");
    }
  }

  /** The questions of the data. Whatever is wrong with them shows before a model is loaded. */
  public Scoring open(RunParts parts) {
    Scoring scoring =
        new Scoring(
            Objects.requireNonNull(score),
            parts.config(),
            parts.dataset(),
            Integer.MAX_VALUE,
            parts.functions(),
            Notices.asLines(System.err::println));
    scoring.rehearse(notices);
    return scoring;
  }

  public void print(Scoring scoring, @Nullable TextGenerator generator, Path model, boolean json) {
    try {
      Path answers = file != null ? file : Files.createTempFile("estafette-answers-", ".jsonl");
      if (!AnswerFile.isReplaceable(answers)) {
        throw new ConfigException(
            "--answers "
                + answers
                + " holds something else (expected a new file, or earlier answers)");
      }
      // A wrong path shows at once, but earlier answers stay until there are new ones.
      Files.write(answers, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      List<Answer> written =
          scoring.answers(
              generator,
              left -> System.err.printf(Locale.ROOT, "answers   %,d left to write%n", left));
      // A pipe cannot take them back once they are judged.
      if (Files.isRegularFile(answers)) {
        AnswerFile.write(answers, Marked.notYet(written));
      }
      try {
        Marked marked =
            scoring.mark(written, line -> notices.accept(Notice.of(Label.FUNCTION, line)));
        AnswerFile.write(answers, marked);
        TaskScore result = marked.score(scoring.leftOut());
        if (json) {
          System.out.println(Json.line(figures(scoring, result, model, answers)));
        } else {
          describe(scoring, marked, result, model);
        }
        FineTunePrinter.warnings(json ? System.err : System.out, ScoreWarnings.of(result));
      } finally {
        (json ? System.err : System.out).println("all answers are in " + answers);
      }
    } catch (IOException e) {
      throw new ConfigException(
          "--answers: the file cannot be written: "
              + e
              + " (expected a file in an existing folder)",
          e);
    }
  }

  private static Map<String, Object> figures(
      Scoring scoring, TaskScore result, Path model, Path answers) {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("checkpoint", model.toString());
    figures.put("score", result.value());
    figures.put("score_low", result.low());
    figures.put("score_high", result.high());
    figures.put("score_name", scoring.name());
    figures.put("answers", result.answers());
    figures.put("unended", result.unended());
    figures.put("empty", result.empty());
    figures.put("unmarked", result.unmarked());
    figures.put("minus_infinity", result.minusInfinity());
    figures.put("failed", result.failed());
    figures.put("left_out", result.leftOut());
    figures.put("metrics", result.metrics());
    figures.put("answers_file", answers.toString());
    return figures;
  }

  private static void describe(Scoring scoring, Marked marked, TaskScore result, Path model) {
    PrintStream out = System.out;
    for (Answer answer : marked.worst().stream().limit(SHOWN).toList()) {
      out.println(
          (result.share() ? "wrong in " : "low in ") + VisibleText.of(answer.question().place()));
      FineTunePrinter.text(out, "question", scoring.text(answer.question()), true);
      FineTunePrinter.text(out, "expected", answer.expected().shown(), false);
      FineTunePrinter.text(out, "answer", answer.written().shown(), false);
    }
    FineTunePrinter.metrics(out, result, "");
    out.printf(
        Locale.ROOT,
        "score %s: %s %,d answers%s by %s, %s%n",
        result,
        result.share()
            ? Texts.format("%,d of", Math.round(result.value() * result.answers()))
            : "the mean of",
        result.answers(),
        result.share() ? " are right" : "",
        scoring.name(),
        model);
  }
}
