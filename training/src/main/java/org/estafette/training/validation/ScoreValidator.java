package org.estafette.training.validation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.Validation;
import org.estafette.training.monitor.ValidationWork;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.HeldOutQuestion;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.TaskScores;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.record.summary.ValidationTime;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates a fine-tune by the score of its held-out answers alone, which chooses the best model.
 */
final class ScoreValidator implements Validator {
  private static final Logger LOG = LoggerFactory.getLogger(ScoreValidator.class);

  private final RunParts parts;
  private final StateCheckpoints checkpoints;
  private final BatchScorer scorer;
  private final TimeAccount time;
  private final boolean timed;
  private final Path file;
  private final RunScores task;
  private final boolean resumed;

  /** The problems that a model in the middle of the run answers. */
  private final int curve;

  /** The first held-out problem, with the untrained model's answer. */
  private @Nullable HeldOutQuestion question;

  private @Nullable BestModel best;

  ScoreValidator(
      RunParts parts,
      StateCheckpoints checkpoints,
      BatchScorer scorer,
      TimeAccount time,
      boolean timed) {
    this.parts = parts;
    this.checkpoints = checkpoints;
    this.scorer = scorer;
    this.time = time;
    this.timed = timed;
    this.file = checkpoints.folder().resolveSibling(ValidationFile.NAME);
    ValidationFile saved = ValidationFile.read(file);
    this.curve = ScorePlan.of(parts, parts.config()).curve();
    this.task = new RunScores(parts, scorer, checkpoints, saved.task());
    this.resumed = saved.task() != null;
    this.question = saved.question();
    if (saved.time() != null) {
      time.add(saved.time());
    }
  }

  @Override
  public long interval(RunConfig config) {
    return ScorePlan.of(parts, config).interval();
  }

  @Override
  public ValidationWork work(RunConfig config) {
    return ScorePlan.of(parts, config).work(parts, !resumed);
  }

  @Override
  public boolean fineTunes() {
    return true;
  }

  @Override
  public String announcement(RunConfig config, boolean last) {
    return resumed && !last
        ? ""
        : EventTopic.VALIDATING.text(
            "the " + (last ? "final" : "untrained") + " model on held-out problems");
  }

  @Override
  public boolean hasTimeForSample() {
    return false;
  }

  @Override
  public synchronized Validation validateUntrained(RunConfig config, Consumer<Validation> early) {
    List<RewardedAnswer> answers =
        time.validation(
            false,
            () -> {
              task.measureUntrained();
              List<RewardedAnswer> untrained = task.samples();
              readBest();
              return untrained;
            });
    if (task.untrained() == null) {
      question = null; // The saved one may belong to other held-out problems.
    } else if (!answers.isEmpty()) {
      RewardedAnswer first = answers.getFirst();
      question = new HeldOutQuestion(first.question(), first.expected(), first.answer());
    }
    return result(task.untrained(), answers, false);
  }

  @Override
  public synchronized Validation validate(
      ModelAt now, RunConfig config, boolean sample, boolean last) {
    RunScores.Saved score =
        time.validation(
                last,
                () -> last ? task.measureFinal(now.dense()) : task.measure(now.dense(), curve))
            .orElse(null);
    List<RewardedAnswer> answers = task.samples();
    if (score != null) {
      keepIfBest(now, score, last);
    }
    Validation validation = result(score, answers, last);
    FineTuneResult result = Objects.requireNonNull(validation.fineTune());
    TaskScores all = result.score();
    return score == null || all == null
        ? validation
        : validation.with(
            Trend.of(
                result,
                new TaskScores(all.name(), all.before(), score.score(), List.of(), null),
                new Trend.Chance(false, task.changeWithinChance(score))));
  }

  /** A resumed run may have other problems or another judge, also for its best model. */
  private void readBest() {
    try {
      BestModel saved = BestModel.read(checkpoints);
      best = saved;
      if (saved != null && !task.isCurrent(saved.task())) {
        best = measured(saved, curve).orElse(null);
      }
    } catch (IOException | UncheckedIOException e) {
      best = null;
      LOG.warn("the best checkpoint cannot be read, and will be replaced: {}", e.getMessage());
    }
  }

  private Optional<BestModel> measured(BestModel saved, int problems) {
    return task.measureAgain(saved.task(), problems, () -> saved.read(parts).dense())
        .map(saved::with);
  }

  /** Of two models with the same score, the later one has learned more. */
  private boolean bestBeats(RunScores.Saved measured) {
    return best != null && best.task() != null && best.task().beats(measured);
  }

  private void keepIfBest(ModelAt now, RunScores.Saved score, boolean last) {
    boolean estimated = scorer.measuredCopy();
    if (best == null || !task.isCurrent(best.task())) {
      readBest(); // The judge may have failed on it, and have been corrected since.
    }
    try {
      BestModel rival = best;
      if (last && rival != null && rival.estimated()) {
        best =
            time.validation(true, () -> measured(rival.unmeasured(), RunScores.ALL)).orElse(rival);
      } else if (last
          && rival != null
          && bestBeats(score)
          && Objects.requireNonNull(rival.task()).marks().size() < score.marks().size()) {
        // Its lead on the curve's few problems may be luck.
        best = time.validation(true, () -> measured(rival, RunScores.ALL)).orElse(rival);
      }
      if (!bestBeats(score)) {
        best = BestModel.write(checkpoints, now, List.of(), score, estimated);
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.error("the best checkpoint is not updated, training continues: {}", e.getMessage());
    }
  }

  /** Also saves what a resume needs. */
  private Validation result(
      RunScores.@Nullable Saved measured, List<RewardedAnswer> answers, boolean last) {
    ValidationTime spent = timed ? time.sum() : null;
    new ValidationFile(List.of(), null, question, spent, task.saved()).write(file);
    TaskScore score = measured == null ? null : measured.score();
    int asked = score == null ? 0 : score.answers();
    FineTuneResult result =
        new FineTuneResult(
            null,
            null,
            null,
            best == null ? null : best.describe(Double.NaN),
            NumberFormats.count(asked) + " held-out problem" + (asked == 1 ? "" : "s"),
            last,
            ChatTokenizer.hasTemplate(parts.dataset().tokenizer()),
            question,
            last && !answers.isEmpty() ? answers.getFirst().answer() : null,
            spent,
            null,
            task.result(),
            false,
            null);
    return new Validation(null, null, null, result, Map.of(), score, answers, null, Map.of());
  }

  @Override
  public void close() {
    scorer.cancel();
    synchronized (this) {
      scorer.close();
    }
  }
}
