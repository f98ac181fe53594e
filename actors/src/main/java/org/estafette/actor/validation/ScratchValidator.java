package org.estafette.actor.validation;

import org.estafette.actor.config.RunConfig;
import org.estafette.actor.monitor.Validation;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.DeviceValidator;

/** Validates a model that is trained from scratch, exactly as {@code evaluation} configures it. */
final class ScratchValidator implements Validator {
  private final BatchScorer scorer;
  private final SampleWriter samples;
  private final TimeAccount time;

  ScratchValidator(BatchScorer scorer, SampleWriter samples, TimeAccount time) {
    this.time = time;
    this.scorer = scorer;
    this.samples = samples;
  }

  @Override
  public long interval(RunConfig config) {
    return Math.max(1, (long) (config.evaluation().every() * config.tokens()));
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
    DeviceValidator loaded = scorer.load(model.parameters());
    Score score = loaded.score(config.evaluation().batches());
    int tokens = config.evaluation().sample();
    String text = sample ? samples.write(loaded, tokens, tokens) : null;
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
