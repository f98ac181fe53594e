package org.estafette.training.validation;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.algorithm.train.Scorer;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.Validation;
import org.estafette.training.monitor.ValidationWork;
import org.estafette.training.plan.Measure;
import org.estafette.training.plan.Objective;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/**
 * Validates the models of one run, one at a time. The methods that take a configuration take the
 * current one, because its keys may change during a run.
 */
public interface Validator extends AutoCloseable {

  /**
   * The validator that suits a run.
   *
   * @param checkpoints beside which a run keeps its best one; null to keep nothing on disk, which
   *     treats every run like one from scratch
   * @param timed whether the run's seconds are real
   * @param activity receives "validating" or "sampling" when that begins, and "" at the end; on any
   *     thread
   */
  static Validator of(
      RunParts parts,
      Supplier<Scorer> scorers,
      @Nullable StateCheckpoints checkpoints,
      boolean timed,
      Consumer<String> activity) {
    RunConfig config = parts.config();
    TimeAccount time = new TimeAccount(activity, parts.threads()::each);
    HeldOutBatches batches = new HeldOutBatches(parts.dataset(), config.model().stepBatch());
    boolean secret = checkpoints == null || checkpoints.ofSecretData();
    SampleWriter samples = new SampleWriter(config, parts.dataset(), secret, time);
    BatchScorer scorer = new BatchScorer(parts, scorers, batches, samples::prompt);
    if (checkpoints != null && Objective.measure(config) == Measure.SCORE) {
      return new ScoreValidator(parts, checkpoints, scorer, time, timed);
    }
    return checkpoints == null || config.model().init().isEmpty()
        ? new ScratchValidator(parts, checkpoints, scorer, samples, time)
        : new FineTuneValidator(parts, checkpoints, batches, scorer, samples, time, timed);
  }

  /** The {@link #work} of a new run, without making a validator. */
  static ValidationWork workOf(RunParts parts) {
    RunConfig config = parts.config();
    if (Objective.measure(config) == Measure.SCORE) {
      return ScorePlan.of(parts, config).work(parts, true);
    }
    HeldOutBatches batches = new HeldOutBatches(parts.dataset(), config.model().stepBatch());
    return config.model().init().isEmpty()
        ? ValidationPlan.fromScratch(config, batches.count()).work(parts, false)
        : ValidationPlan.ofFineTune(parts, config, batches).work(parts, true);
  }

  /** Training tokens between two validations. Never waits for a validation. */
  long interval(RunConfig config);

  /** What the validations cost. Never waits for one. */
  ValidationWork work(RunConfig config);

  /** Whether the run begins with {@link #validateUntrained}. */
  default boolean fineTunes() {
    return false;
  }

  /**
   * What to tell the user before the first or the last validation, which take longest; empty if
   * there is nothing to tell. Never waits for a validation.
   */
  default String announcement(RunConfig config, boolean last) {
    return "";
  }

  /**
   * Validates the model that a fine-tune starts from, as far as the run has not done so before, and
   * finds its best checkpoint. Call this first, after a resume too.
   *
   * @param early receives the first point of the curve as soon as it is known
   */
  default Validation validateUntrained(RunConfig config, Consumer<Validation> early) {
    throw new UnsupportedOperationException("the run starts from scratch");
  }

  /** Whether the samples so far have left time for another. */
  boolean hasTimeForSample();

  /**
   * Validates a model.
   *
   * @param last whether it is the run's final one, so that no worker trains any more
   */
  Validation validate(ModelAt model, RunConfig config, boolean sample, boolean last);

  /** Cancels a validation that another thread is running, and waits for that. */
  @Override
  void close();
}
