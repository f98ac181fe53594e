package org.estafette.training.validation;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.Scorer;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.Validation;
import org.estafette.training.monitor.ValidationWork;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/** Validates a model that is trained from scratch, exactly as {@code evaluation} configures it. */
final class ScratchValidator implements Validator {
  private final RunParts parts;
  private final BatchScorer scorer;
  private final SampleWriter samples;
  private final TimeAccount time;

  ScratchValidator(RunParts parts, BatchScorer scorer, SampleWriter samples, TimeAccount time) {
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
    return time.validation(last, () -> measure(model, config, sample));
  }

  private Validation measure(ModelAt model, RunConfig config, boolean sample) {
    int tokens = sample ? config.output().evaluation().sample() : 0;
    int batches = config.output().evaluation().batches();
    if (model.modules() == null) {
      Scorer loaded = scorer.load(model.dense());
      return validation(loaded.score(batches), samples.write(loaded, tokens, tokens, false))
          .withCore(scorer.scoreOfCore(model, Math.min(batches, scorer.batches())));
    }
    AtomicReference<@Nullable String> text = new AtomicReference<>();
    int count = Math.min(batches, scorer.batches());
    List<BatchScore> scores =
        scorer.extend(
            List.of(),
            model,
            count,
            loaded -> text.set(samples.write(loaded, tokens, tokens, false)));
    return validation(BatchScore.mean(scores, count), text.get());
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
