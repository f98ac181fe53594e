package org.estafette.training.validation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.Scorer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Pages;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.Validation;
import org.estafette.training.monitor.ValidationWork;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/** Validates a model that is trained from scratch, exactly as {@code evaluation} configures it. */
final class ScratchValidator implements Validator {
  private final RunParts parts;
  private final BatchScorer scorer;
  private final SampleWriter samples;
  private final TimeAccount time;

  /** Null if nothing is kept on disk. */
  private final @Nullable LowestLoss lowest;

  /** The untrained model's loss, by the number of batches. */
  private final Map<Integer, Double> untrained = new HashMap<>();

  ScratchValidator(
      RunParts parts,
      @Nullable StateCheckpoints checkpoints,
      BatchScorer scorer,
      SampleWriter samples,
      TimeAccount time) {
    this.lowest = checkpoints == null ? null : new LowestLoss(checkpoints, Trend.Start.RANDOM);
    this.parts = parts;
    this.time = time;
    this.scorer = scorer;
    this.samples = samples;
  }

  @Override
  public long interval(RunConfig config) {
    return ValidationPlan.fromScratch(config, scorer.batches()).interval();
  }

  @Override
  public ValidationWork work(RunConfig config) {
    return ValidationPlan.fromScratch(config, scorer.batches()).work(parts, false);
  }

  @Override
  public boolean hasTimeForSample() {
    return samples.hasTimeLeft();
  }

  @Override
  public synchronized Validation validate(
      ModelAt model, RunConfig config, boolean sample, boolean last) {
    return time.validation(last, () -> compare(model, config, sample, last));
  }

  private Validation compare(ModelAt model, RunConfig config, boolean sample, boolean last) {
    if (lowest == null) {
      return measure(model, config, sample);
    }
    int count = Math.min(config.output().evaluation().batches(), scorer.batches());
    double before = untrained.computeIfAbsent(count, this::untrainedLoss);
    Validation result = measure(model, config, sample);
    if (Double.isNaN(before)) {
      return result; // Nothing is held out.
    }
    boolean estimated = scorer.measuredCopy();
    int data = scorer.conditions().checksum(count);
    lowest.measureAgain(
        data,
        last,
        best -> Objects.requireNonNull(measure(best.read(parts), config, false).score()));
    return result.with(
        lowest.compare(
            model, Objects.requireNonNull(result.score()), data, estimated, before, last));
  }

  private double untrainedLoss(int batches) {
    FlatVector parameters = parts.model().initialParameters();
    try {
      return scorer.load(parameters).score(batches).loss();
    } finally {
      Pages.release(parameters);
    }
  }

  private Validation measure(ModelAt model, RunConfig config, boolean sample) {
    int tokens = sample ? config.output().evaluation().sample() : 0;
    int batches = config.output().evaluation().batches();
    int count = Math.min(batches, scorer.batches());
    if (model.composite() == null && !scorer.hasSources()) {
      Scorer loaded = scorer.load(model.dense());
      return validation(loaded.score(batches), samples.write(loaded, tokens, tokens, false))
          .with(scorer.scoreOfSubmodel(model, count), Map.of());
    }
    AtomicReference<@Nullable String> text = new AtomicReference<>();
    Consumer<Scorer> job = loaded -> text.set(samples.write(loaded, tokens, tokens, false));
    List<BatchScore> scores = scorer.extend(List.of(), model, count, job);
    return validation(BatchScore.mean(scores, count), text.get())
        .with(scorer.scoreOfSubmodel(model, count), scorer.bySource(scores));
  }

  private Validation validation(Score score, @Nullable String text) {
    return new Validation(score, text, text == null ? null : samples.question(null), null);
  }

  @Override
  public void close() {
    scorer.cancel();
    synchronized (this) {
      scorer.close();
    }
  }
}
