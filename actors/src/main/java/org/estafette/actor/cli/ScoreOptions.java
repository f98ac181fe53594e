package org.estafette.actor.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.EvaluationSection;
import org.estafette.actor.record.Json;
import org.estafette.actor.record.TaskScore;
import org.estafette.actor.run.RunParts;
import org.estafette.actor.score.Answer;
import org.estafette.actor.score.Marked;
import org.estafette.actor.score.Scoring;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.format.chat.VisibleText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code evaluate --score}: has the model answer, and prints how much of that is right. */
final class ScoreOptions {
  /** What {@code --score} takes, in {@code train} too. */
  static final String SCORES =
      "exact, number, json, tool-call, regex:PATTERN, or FILE.py:FUNCTION for a reward function"
          + " of TRL.";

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
      names = "--tokens",
      paramLabel = "N",
      description =
          "Maximum tokens of an answer with --score. Default: twice those of the expected one, and"
              + " at least 128.")
  @Nullable Integer tokens;

  boolean isGiven() {
    return score != null;
  }

  /** The keys that a value of {@code --score} stands for in a run. */
  static Map<String, String> settings(String score) {
    check(score);
    boolean reward = EvaluationSection.isReward(score);
    int colon = score.lastIndexOf(':');
    String located =
        reward ? Path.of(score.substring(0, colon)).toAbsolutePath() + score.substring(colon) : "";
    return Map.of(
        "evaluation.score", TrainingOptions.quoted(reward ? "" : score),
        "evaluation.reward", TrainingOptions.quoted(located));
  }

  private static void check(String score) {
    if (!EvaluationSection.isBuiltIn(score) && !EvaluationSection.isReward(score)) {
      throw new ConfigException(
          "--score " + score + " (expected " + SCORES.substring(0, SCORES.length() - 1) + ")");
    }
  }

  /**
   * @param ofLoss an option that was given, and that only the loss has; empty for none
   */
  void validate(String ofLoss) {
    if (score == null) {
      if (file != null || tokens != null) {
        throw new ConfigException(
            (file != null ? "--answers" : "--tokens")
                + " without --score (expected both, or neither)");
      }
      return;
    }
    check(score);
    TrainingOptions.atLeast(1, "--tokens", tokens == null ? 1 : tokens);
    if (!ofLoss.isEmpty()) {
      throw new ConfigException("--score with " + ofLoss + " (expected only one of the two)");
    }
  }

  /** The context that leaves room for the answers to examples of up to this length. */
  int context(int longest) {
    return Scoring.context(longest, limit());
  }

  private int limit() {
    return tokens == null ? 0 : tokens;
  }

  /** The questions of the data. Whatever is wrong with them shows before a model is loaded. */
  Scoring open(RunParts parts) {
    Scoring scoring =
        new Scoring(
            Objects.requireNonNull(score),
            parts.config(),
            parts.dataset(),
            Integer.MAX_VALUE,
            System.err::println);
    scoring.rehearse();
    return scoring;
  }

  void print(Scoring scoring, @Nullable TextGenerator generator, Path model, boolean json) {
    try {
      Path answers = file != null ? file : Files.createTempFile("estafette-answers-", ".jsonl");
      checkReplaceable(answers);
      // A wrong path shows at once, but earlier answers stay until there are new ones.
      Files.write(answers, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      Marked marked =
          scoring.of(
              generator,
              limit(),
              done ->
                  System.err.printf(
                      Locale.ROOT, "answers   %,d left to write%n", scoring.size() - done));
      try (Writer out = Files.newBufferedWriter(answers)) {
        write(marked, out);
      }
      if (json) {
        System.out.println(Json.line(figures(scoring, marked.score(), model, answers)));
      } else {
        describe(scoring, marked, model);
        System.out.println("all answers are in " + answers);
      }
    } catch (IOException e) {
      throw new ConfigException(
          "--answers: the file cannot be written: "
              + e
              + " (expected a file in an existing folder)",
          e);
    }
  }

  /** A slip of the hand must not replace the user's data. */
  private static void checkReplaceable(Path answers) throws IOException {
    if (!Files.isRegularFile(answers) || Files.size(answers) == 0) {
      return;
    }
    byte[] ours = "{\"place\":".getBytes(StandardCharsets.UTF_8);
    try (InputStream in = Files.newInputStream(answers)) {
      if (!Arrays.equals(in.readNBytes(ours.length), ours)) {
        throw new ConfigException(
            "--answers "
                + answers
                + " holds something else (expected a new file, or earlier answers)");
      }
    }
  }

  private static void write(Marked marked, Writer out) throws IOException {
    for (int i = 0; i < marked.answers().size(); i++) {
      Answer answer = marked.answers().get(i);
      Map<String, @Nullable Object> line = new LinkedHashMap<>();
      line.put("place", answer.question().place());
      line.put("prompt", answer.question().asked());
      line.put("expected", answer.expected());
      line.put("answer", answer.text());
      line.put("ended", answer.ended());
      line.put("score", Double.isNaN(marked.marks()[i]) ? null : marked.marks()[i]);
      out.write(Json.line(line) + "\n");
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
    figures.put("answers_file", answers.toString());
    return figures;
  }

  private static void describe(Scoring scoring, Marked marked, Path model) {
    PrintStream out = System.out;
    TaskScore result = marked.score();
    for (Answer answer : marked.worst().stream().limit(SHOWN).toList()) {
      out.println(
          (result.share() ? "wrong in " : "low in ") + VisibleText.of(answer.question().place()));
      FineTunePrinter.text(out, "question", scoring.text(answer.question()), true);
      FineTunePrinter.text(out, "expected", answer.expectedResult(), false);
      String shown = answer.result().isEmpty() ? answer.text() : answer.result();
      FineTunePrinter.text(out, "answer", shown, false);
    }
    out.printf(
        Locale.ROOT,
        "score %s: %s %,d answers%s by %s, %s%n",
        result,
        result.share()
            ? String.format(Locale.ROOT, "%,d of", Math.round(result.value() * result.answers()))
            : "the mean of",
        result.answers(),
        result.share() ? " are right" : "",
        scoring.name(),
        model);
    if (result.unended() > 0) {
      out.printf(
          Locale.ROOT,
          "%,d did not end and were cut off; --tokens sets the limit, within the context%n",
          result.unended());
    }
  }
}
