package org.estafette.training.validation;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Pages;
import org.estafette.training.config.RunConfig;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.TaskScores;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.score.Answer;
import org.estafette.training.score.AnswerFile;
import org.estafette.training.score.Marked;
import org.estafette.training.score.Scoring;
import org.estafette.training.score.WrittenAnswers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scores the answers of a fine-tune's models, if its keys ask for that. Scores that are compared
 * have one judge. Nobody can tell whether a user's function is still the same after a resume, so it
 * judges the earlier models again, by their saved answers if there are any.
 */
final class RunScores {
  private static final Logger LOG = LoggerFactory.getLogger(RunScores.class);

  /**
   * A model's score, as it is kept for a resume.
   *
   * @param checksum see {@link Scoring#checksum}
   * @param marks of the first questions, or of all; empty if they were not kept
   * @param answers null if no text may be kept
   * @param fresh whether this process has measured it, and not read it from a file
   */
  record Saved(
      int checksum,
      TaskScore score,
      List<Double> marks,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable WrittenAnswers answers,
      @JsonIgnore boolean fresh) {
    /** Whether it is higher than another on the questions that both models have answered. */
    boolean beats(Saved other) {
      int common = Math.min(marks.size(), other.marks.size());
      return marks.size() == other.marks.size() || common == 0
          ? score.value() > other.score.value()
          : mean(common) > other.mean(common);
    }

    private double mean(int first) {
      return marks.stream()
          .limit(first)
          .mapToDouble(m -> m)
          .filter(m -> !Double.isNaN(m))
          .average()
          .orElse(Double.NEGATIVE_INFINITY);
    }
  }

  private static final int SAMPLES = 3;

  /** The number of questions that stands for all, up to {@code evaluation.questions}. */
  static final int ALL = Integer.MAX_VALUE;

  private final RunParts parts;

  private final BatchScorer scorer;
  private final Path folder;

  private final boolean secret;

  /** Without samples, no text of the data is to reach the run's files. */
  private final boolean keepsAnswers;

  private final Set<String> output = new LinkedHashSet<>();
  private @Nullable String failure;
  private @Nullable Scoring scoring;
  private @Nullable Saved before;
  private @Nullable Saved after;
  private List<RewardedAnswer> samples = List.of();

  RunScores(
      RunParts parts, BatchScorer scorer, StateCheckpoints checkpoints, @Nullable Saved before) {

    this.folder = checkpoints.folder().resolveSibling("answers");
    this.secret = checkpoints.ofSecretData();
    this.keepsAnswers = !secret && parts.config().output().evaluation().sample() > 0;
    this.parts = parts;
    this.scorer = scorer;
    this.before = before;
  }

  boolean isWanted() {
    return !parts.config().output().evaluation().judge().isEmpty();
  }

  /** The untrained model's score, which is measured unless it {@link #isCurrent}. */
  Optional<Saved> measureUntrained() {
    return attempt(questions -> {
      if (!isCurrent(before)) {
        List<Answer> answers =
            restored(questions, before)
                .orElseGet(() -> answersOfStored(questions, ALL, parts.model()::initialParameters));
        before = judge(questions, answers, "before.jsonl");
      }
      return before;
    });
  }

  /**
   * The present score of a saved model; empty if it has failed.
   *
   * @param former its score so far
   * @param least the first questions, on which it is needed
   * @param model reads the parameters, unless the saved answers suffice
   */
  Optional<Saved> measureAgain(@Nullable Saved former, int least, Supplier<FlatVector> model) {
    return ofTrained(questions -> {
      List<Answer> answers =
          restored(questions, former)
              .filter(saved -> saved.size() >= least)
              .orElseGet(() -> answersOfStored(questions, least, model));
      return judge(questions, answers, "between.jsonl");
    });
  }

  private static Optional<List<Answer>> restored(Scoring questions, @Nullable Saved score) {
    return Optional.ofNullable(score).map(Saved::answers).flatMap(questions::restored);
  }

  /** Whether a score comes from the questions that are asked now, and from the present judge. */
  boolean isCurrent(@Nullable Saved score) {
    return score != null
        && scoring != null
        && score.checksum() == scoring.checksum()
        && (score.fresh() || !scoring.callsFunctions())
        && !score.marks().isEmpty();
  }

  /** The score of a trained model on the first questions; empty if it has failed. */
  Optional<Saved> measure(FlatVector parameters, int first) {
    return measureTrained(parameters, first, "between.jsonl");
  }

  /** The same for the final model, on all questions. */
  Optional<Saved> measureFinal(FlatVector parameters) {
    after = measureTrained(parameters, ALL, "after.jsonl").orElse(null);
    return Optional.ofNullable(after);
  }

  private Optional<Saved> measureTrained(FlatVector parameters, int first, String file) {
    return ofTrained(questions -> judge(questions, answers(questions, first, parameters), file));
  }

  private Optional<Saved> ofTrained(Function<Scoring, @Nullable Saved> work) {
    Optional<Saved> score = attempt(work);
    if (score.isPresent() && !isCurrent(before)) {
      // The function's file was corrected after a failure, so this is another judge.
      List<RewardedAnswer> shown = samples;
      measureUntrained();
      samples = shown;
    }
    return score;
  }

  /** Whether chance could explain how the final model's score differs from the untrained one's. */
  boolean changeWithinChance() {
    return after != null && changeWithinChance(after);
  }

  /** The same for any model, on the questions that it has answered. */
  boolean changeWithinChance(Saved later) {
    Saved first = untrained();
    return first != null && PairedTests.marksWithinChance(first.marks(), later.marks());
  }

  private List<Answer> answers(Scoring questions, int first, FlatVector parameters) {
    return scorer.with(parameters, loaded -> questions.answers(loaded.generator(), first, _ -> {}));
  }

  private List<Answer> answersOfStored(Scoring questions, int first, Supplier<FlatVector> model) {
    FlatVector parameters = model.get();
    try {
      return answers(questions, first, parameters);
    } finally {
      Pages.release(parameters);
    }
  }

  private Saved judge(Scoring questions, List<Answer> answers, String file) {
    keep(Marked.notYet(answers), file);
    Marked marked = questions.mark(answers, line -> output.add(told(line)));
    keep(marked, file);
    samples =
        IntStream.range(0, keepsAnswers ? Math.min(SAMPLES, answers.size()) : 0)
            .mapToObj(i -> shown(questions, answers.get(i), marked.marks()[i]))
            .toList();
    return new Saved(
        questions.checksum(),
        marked.score(questions.leftOut()),
        Arrays.stream(marked.marks()).boxed().toList(),
        keepsAnswers ? questions.written(answers) : null,
        true);
  }

  private static RewardedAnswer shown(Scoring questions, Answer answer, double mark) {
    return new RewardedAnswer(
        questions.text(answer.question()),
        answer.expected().shown(),
        answer.written().shown(),
        mark,
        !answer.ended());
  }

  /** The first answers of the latest measurement, if they may be shown. */
  List<RewardedAnswer> samples() {
    return samples;
  }

  private void keep(Marked answers, String file) {
    try {
      if (keepsAnswers) {
        AnswerFile.write(Files.createDirectories(folder).resolve(file), answers);
      }
    } catch (IOException e) {
      LOG.warn("the answers are not written to {}, training continues: {}", folder, e.toString());
    }
  }

  /** Logs a message of the score, and returns what may be shown of it. */
  private String told(String message) {
    LOG.warn("score: {}", message);
    return secret ? "the message may quote private data, so it is only in the run's log" : message;
  }

  /** A score that fails must not cost the run its validation. */
  private Optional<Saved> attempt(Function<Scoring, @Nullable Saved> work) {
    samples = List.of();
    try {
      if (scoring == null) {
        RunConfig config = parts.config();
        scoring =
            new Scoring(
                config.output().evaluation().judge(),
                config,
                parts.dataset(),
                config.output().evaluation().questions(),
                parts.functions(),
                _ -> {});
      }
      return Optional.ofNullable(work.apply(scoring));
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException e) {
      failure =
          "A score is missing: "
              + told(PlainText.lines(Objects.toString(e.getMessage(), e.toString())));
      return Optional.empty();
    }
  }

  /** What a resume needs of the untrained model, even if the present judge has failed on it. */
  @Nullable Saved saved() {
    return before;
  }

  /** The untrained model's score; null unless the present judge has given it. */
  @Nullable Saved untrained() {
    return isCurrent(before) ? before : null;
  }

  /** Null if no score is wanted, or none has been tried. */
  @Nullable TaskScores result() {
    if (scoring == null) {
      return failure == null ? null : new TaskScores("--score", null, null, List.of(), failure);
    }
    Saved first = untrained();
    return new TaskScores(
        scoring.name(),
        first == null ? null : first.score(),
        after == null ? null : after.score(),
        List.copyOf(output),
        failure);
  }
}
