package org.estafette.actor.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.estafette.actor.config.EvaluationSection;
import org.estafette.actor.run.ConfiguredTrainers;
import org.estafette.actor.run.TextSampler;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Computes validation scores, one at a time, on its own copy of the model. */
final class Evaluator implements ModelEvaluator {
  private static final Logger LOG = LoggerFactory.getLogger(Evaluator.class);

  /** Maximum share of time for generating text, which competes with the workers on a CPU. */
  private static final double SAMPLING_SHARE = 0.02;

  private final TimeShare sampling = new TimeShare(SAMPLING_SHARE, System::nanoTime);
  private final ConfiguredTrainers trainers;
  private final long seed;
  private final Executor executor;
  private @Nullable DeviceTrainer trainer;
  private boolean closed;

  Evaluator(ConfiguredTrainers trainers, long seed, Executor executor) {
    this.trainers = trainers;
    this.seed = seed;
    this.executor = executor;
  }

  @Override
  public CompletionStage<@Nullable Validation> validate(
      Lease parameters, EvaluationSection plan, boolean last) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (parameters) {
            return validate(parameters.vector(), plan, last);
          }
        },
        executor);
  }

  private synchronized Validation validate(
      FlatVector parameters, EvaluationSection plan, boolean last) {
    if (closed) {
      throw new IllegalStateException("the run is over");
    }
    DeviceTrainer t = trainer;
    if (t == null) {
      t = trainers.newTrainer();
      trainer = t;
    }
    t.load(parameters);
    Score score = t.score(plan.batches());
    return new Validation(score, last || sampling.hasTimeLeft() ? sample(t, plan.sample()) : null);
  }

  /** The validation counts even if sampling fails. */
  private @Nullable String sample(DeviceTrainer t, int tokens) {
    sampling.start();
    try {
      return TextSampler.write(t, trainers.dataset().tokenizer(), tokens, seed);
    } catch (RuntimeException e) {
      LOG.warn("could not generate a text sample", e);
      return null;
    } finally {
      sampling.stop();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (trainer != null) {
      trainer.close();
      trainer = null;
    }
  }
}
