package org.estafette.training.validation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.Scorer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Pages;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.Validation;
import org.estafette.training.monitor.ValidationWork;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.HeldOutQuestion;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates a fine-tune, and compares three models: the untrained, the best and the current one.
 * Their scores are kept batch by batch, so that any two can be compared on the same batches, and no
 * model is measured twice on one.
 *
 * <p>If a model on the curve is more than 2 % ahead of the final one, the loss on all batches
 * decides which is the best. Samples in between are skipped while they have taken more than 2 % of
 * the time.
 */
final class FineTuneValidator implements Validator {
  private static final Logger LOG = LoggerFactory.getLogger(FineTuneValidator.class);

  private final RunParts parts;
  private final StateCheckpoints checkpoints;
  private final HeldOutBatches batches;
  private final BatchScorer scorer;
  private final SampleWriter samples;
  private final TimeAccount time;
  private final boolean timed;
  private final Path file;
  private final RunScores task;

  private volatile List<BatchScore> untrained;
  private @Nullable String firstSample;
  private @Nullable String latestSample;
  private Map<String, Double> ofSubmodel = Map.of();
  private @Nullable BestModel best;

  FineTuneValidator(
      RunParts parts,
      StateCheckpoints checkpoints,
      HeldOutBatches batches,
      BatchScorer scorer,
      SampleWriter samples,
      TimeAccount time,
      boolean timed) {
    this.parts = parts;
    this.checkpoints = checkpoints;
    this.batches = batches;
    this.scorer = scorer;
    this.samples = samples;
    this.time = time;
    this.timed = timed;
    this.file = checkpoints.folder().resolveSibling(ValidationFile.NAME);
    ValidationFile saved = ValidationFile.read(file);
    this.task = new RunScores(parts, scorer, checkpoints, saved.task());
    this.untrained = scorer.conditions().stillValid(saved.scores());
    if (Objects.equals(saved.question(), samples.question(null))) {
      this.firstSample = saved.sample();
    }
    if (saved.time() != null) {
      time.add(saved.time());
    }
  }

  private ValidationPlan plan(RunConfig config) {
    return ValidationPlan.ofFineTune(parts, config, batches);
  }

  @Override
  public ValidationWork work(RunConfig config) {
    ValidationPlan plan = plan(config);
    return plan.work(parts, untrained.size() < plan.whole());
  }

  @Override
  public long interval(RunConfig config) {
    return plan(config).interval();
  }

  @Override
  public boolean fineTunes() {
    return true;
  }

  @Override
  public String announcement(RunConfig config, boolean last) {
    ValidationPlan plan = plan(config);
    String data = batches.describe(plan.whole());
    if (last) {
      return EventTopic.VALIDATING.text(
          "the final model on " + data + (task.isWanted() ? ", and scoring its answers" : ""));
    }
    if (untrained.size() >= plan.whole()) {
      return "";
    }
    String curve =
        plan.curve() == plan.whole() ? "" : "; the curve uses " + batches.describe(plan.curve());
    return EventTopic.VALIDATING.text("the untrained model on " + data + curve);
  }

  @Override
  public boolean hasTimeForSample() {
    return samples.hasTimeLeft();
  }

  @Override
  public synchronized Validation validateUntrained(RunConfig config, Consumer<Validation> early) {
    ValidationPlan plan = plan(config);
    readBest();
    FlatVector parameters =
        untrained.size() < plan.whole() ? parts.model().initialParameters() : null;
    if (parameters != null) {
      Consumer<Scorer> sample =
          firstSample != null
              ? _ -> {}
              : loaded -> firstSample = sample(loaded, config, plan, false);
      untrained =
          time.validation(false, () -> scorer.extend(untrained, parameters, plan.curve(), sample));
      samples.restartShare(); // The plan has paid for the first sample.
      save();
    }
    Score score = BatchScore.mean(untrained, plan.curve());
    early.accept(validation(score, firstSample, result(null, plan.curve(), false)));
    if (parameters != null) {
      untrained = time.validation(false, () -> extend(untrained, parameters, plan.whole()));
      save();
    }
    if (task.isWanted()) {
      time.validation(false, task::measureUntrained);
      save();
    }
    return validation(score, firstSample, result(null, plan.whole(), false));
  }

  @Override
  public synchronized Validation validate(
      ModelAt now, RunConfig config, boolean sample, boolean last) {
    ValidationPlan plan = plan(config);
    int count = last ? plan.whole() : plan.curve();
    Consumer<Scorer> job =
        sample ? loaded -> latestSample = sample(loaded, config, plan, last) : _ -> {};
    List<BatchScore> scores =
        time.validation(
            last,
            () -> {
              List<BatchScore> own = scorer.extend(List.of(), now, count, job);
              keepIfBest(now, own, plan.curve(), last);
              completeUntrained(count);
              ofSubmodel = scorer.scoreOfSubmodel(now, count);
              if (last && task.isWanted()) {
                task.measureFinal(now.dense());
              }
              return own;
            });
    save();
    FineTuneResult result = result(scores, count, last);
    Trend.Chance chance =
        new Trend.Chance(
            PairedTests.lossesWithinChance(untrained, scores), task.changeWithinChance());
    return validation(BatchScore.mean(scores, plan.curve()), sample ? latestSample : null, result)
        .with(ofSubmodel, scorer.bySource(scores))
        .with(Trend.of(result, result.score(), chance));
  }

  private @Nullable String sample(
      Scorer loaded, RunConfig config, ValidationPlan plan, boolean last) {
    return samples.write(loaded, config.output().evaluation().sample(), plan.sampleTokens(), last);
  }

  /** The same as the scorer's, for parameters that were read for this and are freed afterwards. */
  private List<BatchScore> extend(List<BatchScore> known, FlatVector read, int count) {
    try {
      return scorer.extend(known, read, count, _ -> {});
    } finally {
      Pages.release(read);
    }
  }

  private List<BatchScore> extend(BestModel saved, int count) {
    ModelAt read = saved.read(parts);
    return read.composite() == null
        ? extend(saved.scores(), read.dense(), count)
        : scorer.extend(saved.scores(), read, count, _ -> {});
  }

  /** Catches up if the run has become longer, or its keys have changed. */
  private void completeUntrained(int count) {
    if (untrained.size() < count) {
      try {
        untrained = extend(untrained, parts.model().initialParameters(), count);
      } catch (UncheckedIOException e) {
        // A resumed run needs the model that it began with for nothing else.
        LOG.debug("the untrained model cannot be read", e);
      }
    }
  }

  private void readBest() {
    try {
      BestModel saved = BestModel.read(checkpoints);
      best = saved == null ? null : saved.with(scorer.conditions().stillValid(saved.scores()));
    } catch (IOException e) {
      LOG.warn("the best checkpoint cannot be read, and will be replaced: {}", e.getMessage());
    }
  }

  private void keepIfBest(ModelAt now, List<BatchScore> scores, int curve, boolean last) {
    boolean estimated = scorer.measuredCopy();
    try {
      if (last && best != null && best.estimated()) {
        BestModel exact = best.unmeasured();
        best = exact.with(extend(exact, scores.size()));
      }
      if (Double.isFinite(loss(scores, scores.size())) && beatsBest(scores, curve)) {
        best = BestModel.write(checkpoints, now, scores, null, estimated);
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.error("the best checkpoint is not updated, training continues: {}", e.getMessage());
    }
  }

  /**
   * A model that loses on the curve's few batches may win on more. So if it has more, the best one
   * is measured on these too, unless its lead is too small to be worth another pass.
   */
  private boolean beatsBest(List<BatchScore> scores, int curve) {
    BestModel rival = best;
    if (rival == null) {
      return true;
    }
    int common = Math.min(rival.scores().size(), scores.size());
    double margin = common < scores.size() ? FineTuneResult.NOTICEABLE : 1;
    if (common >= curve && loss(scores, common) <= margin * loss(rival.scores(), common)) {
      return true;
    }
    if (common < scores.size()) {
      rival = rival.with(extend(rival, scores.size()));
      best = rival;
    }
    return loss(scores, scores.size()) <= loss(rival.scores(), scores.size());
  }

  private static double loss(List<BatchScore> scores, int count) {
    return BatchScore.mean(scores, count).loss();
  }

  private void save() {
    HeldOutQuestion asked = firstSample == null ? null : samples.question(null);
    new ValidationFile(untrained, firstSample, asked, timed ? time.sum() : null, task.saved())
        .write(file);
  }

  private Validation validation(Score score, @Nullable String sample, FineTuneResult result) {
    return new Validation(score, sample, sample == null ? null : result.question(), result);
  }

  /** Every loss in it is measured on the first {@code count} batches. */
  private FineTuneResult result(@Nullable List<BatchScore> now, int count, boolean last) {
    BestModel lowest = best;
    Score after = now == null ? null : BatchScore.mean(now, count);
    // Without samples, no text of the data is to reach the run's files or its dashboard.
    boolean asked = firstSample != null || latestSample != null;
    HeldOutQuestion question = asked ? samples.question(firstSample) : null;
    return new FineTuneResult(
        untrained.size() < count ? null : loss(untrained, count),
        after == null ? null : after.loss(),
        after == null || !after.classifies() ? null : after.accuracy(),
        lowest == null || lowest.scores().size() < count
            ? null
            : lowest.describe(loss(lowest.scores(), count)),
        batches.describe(count),
        last,
        samples.ofChats(),
        question,
        question == null ? null : latestSample,
        timed ? time.sum() : null,
        null,
        task.result(),
        last && samples.isEndless(),
        null);
  }

  @Override
  public void close() {
    scorer.cancel();
    synchronized (this) {
      scorer.close();
    }
  }
}
