package org.estafette.actor.validation;

import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.estafette.actor.record.TaskScore;
import org.estafette.actor.record.TaskScores;
import org.estafette.actor.run.RunParts;
import org.estafette.actor.score.Scoring;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Pages;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Scores the answers of a fine-tune's untrained and final model, if its keys ask for that. */
final class RunScores {
  private static final Logger LOG = LoggerFactory.getLogger(RunScores.class);

  /**
   * The untrained model's score, as it is kept for a resume.
   *
   * @param checksum see {@link Scoring#checksum}
   */
  record Saved(int checksum, TaskScore score) {}

  private final RunParts parts;
  private final BatchScorer scorer;
  private @Nullable Scoring scoring;
  private @Nullable Saved before;
  private @Nullable TaskScore after;

  RunScores(RunParts parts, BatchScorer scorer, @Nullable Saved before) {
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
      Saved known = before;
      if (known == null || known.checksum() != questions.checksum()) {
        before = null;
        FlatVector parameters = parts.model().initialParameters();
        try {
          before = new Saved(questions.checksum(), measure(questions, parameters));
        } finally {
          Pages.release(parameters);
        }
      }
    });
  }

  void measureFinal(ModelAt model) {
    attempt(questions -> after = measure(questions, model.dense()));
  }

  private TaskScore measure(Scoring questions, FlatVector parameters) {
    return scorer.with(parameters, loaded -> questions.of(loaded.generator(), 0, _ -> {}).score());
  }

  /** A score that fails must not cost the run its validation. */
  private void attempt(Consumer<Scoring> work) {
    if (!isWanted()) {
      return;
    }
    try {
      if (scoring == null) {
        scoring = Scoring.ofRun(parts.config(), parts.dataset(), _ -> {});
      }
      work.accept(scoring);
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException e) {
      LOG.warn("the answers are not scored: {}", e.getMessage());
    }
  }

  @Nullable Saved saved() {
    return before;
  }

  /** Null if no score is wanted, or none has been tried. */
  @Nullable TaskScores result() {
    return scoring == null
        ? null
        : new TaskScores(scoring.name(), before == null ? null : before.score(), after);
  }
}
