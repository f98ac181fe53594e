package org.estafette.training.validation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.estafette.actor.record.TaskScore;
import org.estafette.actor.record.TaskScores;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Pages;
import org.estafette.training.config.RunConfig;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.score.Answer;
import org.estafette.training.score.AnswerFile;
import org.estafette.training.score.Marked;
import org.estafette.training.score.Scoring;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Scores the answers of a fine-tune's models, if its keys ask for that. */
final class RunScores {
  private static final Logger LOG = LoggerFactory.getLogger(RunScores.class);

  /**
   * A model's score, as it is kept for a resume.
   *
   * @param checksum see {@link Scoring#checksum}
   */
  record Saved(int checksum, TaskScore score) {}

  private static final int SAMPLES = 3;

  private final RunParts parts;
  private final int most;
  private final BatchScorer scorer;
  private final Path folder;

  private final boolean secret;

  /** Without samples, no text of the data is to reach the run's files. */
  private final boolean keepsAnswers;

  private final Set<String> output = new LinkedHashSet<>();
  private @Nullable String failure;
  private @Nullable Scoring scoring;
  private @Nullable Saved before;
  private @Nullable TaskScore after;
  private List<RewardedAnswer> samples = List.of();

  /**
   * @param most questions that are asked
   */
  RunScores(
      RunParts parts,
      BatchScorer scorer,
      StateCheckpoints checkpoints,
      int most,
      @Nullable Saved before) {
    this.most = most;
    this.folder = checkpoints.folder().resolveSibling("answers");
    this.secret = checkpoints.ofPrivateRun();
    this.keepsAnswers = !secret && parts.config().output().evaluation().sample() > 0;
    this.parts = parts;
    this.scorer = scorer;
    this.before = before;
  }

  boolean isWanted() {
    return !parts.config().output().evaluation().judge().isEmpty();
  }

  /** Does nothing if an earlier start of the run has done it. */
  void measureUntrained() {
    attempt(questions -> {
      if (!isCurrent(before)) {
        before = null;
        FlatVector parameters = parts.model().initialParameters();
        try {
          before = measure(questions, parameters, "before.jsonl");
        } finally {
          Pages.release(parameters);
        }
      }
      return before;
    });
  }

  /** Whether a score was measured on the questions that are asked now. */
  boolean isCurrent(@Nullable Saved score) {
    return score != null && scoring != null && score.checksum() == scoring.checksum();
  }

  /**
   * The score of a trained model; empty if it has failed.
   *
   * @param last whether it is the final model
   */
  Optional<Saved> measure(FlatVector parameters, boolean last) {
    Optional<Saved> measured =
        attempt(
            questions -> measure(questions, parameters, last ? "after.jsonl" : "between.jsonl"));
    after = last ? measured.map(Saved::score).orElse(null) : null;
    return measured;
  }

  private Saved measure(Scoring questions, FlatVector parameters, String file) {
    List<Answer> answers =
        scorer.with(parameters, loaded -> questions.answers(loaded.generator(), _ -> {}));
    keep(Marked.notYet(answers), file);
    Marked marked = questions.mark(answers, line -> output.add(told(line)));
    keep(marked, file);
    samples =
        IntStream.range(0, keepsAnswers ? Math.min(SAMPLES, answers.size()) : 0)
            .mapToObj(i -> shown(questions, answers.get(i), marked.marks()[i]))
            .toList();
    return new Saved(questions.checksum(), marked.score(questions.leftOut()));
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
                most,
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

  @Nullable Saved saved() {
    return before;
  }

  /** Null if no score is wanted, or none has been tried. */
  @Nullable TaskScores result() {
    if (scoring == null) {
      return failure == null ? null : new TaskScores("--score", null, null, List.of(), failure);
    }
    return new TaskScores(
        scoring.name(),
        before == null ? null : before.score(),
        after,
        List.copyOf(output),
        failure);
  }
}
