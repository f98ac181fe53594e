package org.estafette.actor.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.estafette.algorithm.ModelState;
import org.estafette.device.Cancellation;
import org.estafette.memory.Lease;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.Validation;
import org.estafette.training.validation.ModelAt;
import org.estafette.training.validation.Validator;
import org.jspecify.annotations.Nullable;

/** Runs a {@link Validator} on another thread than the actor's, and cancels it when closed. */
final class Evaluator implements ModelEvaluator {
  private final Validator validator;
  private final Executor executor;
  private volatile boolean closed;

  Evaluator(Validator validator, Executor executor) {
    this.validator = validator;
    this.executor = executor;
  }

  Validator validator() {
    return validator;
  }

  @Override
  public CompletionStage<@Nullable Validation> validate(
      Lease parameters, long version, long tokens, RunConfig config, boolean last) {
    return validate(
        new ModelAt(parameters.vector(), version, tokens), parameters::close, config, last);
  }

  /** Validates a composite model, and closes its state. */
  CompletionStage<@Nullable Validation> validate(
      ModelState state, long version, long tokens, RunConfig config, boolean last) {
    return validate(new ModelAt(state, version, tokens), state::close, config, last);
  }

  private CompletionStage<@Nullable Validation> validate(
      ModelAt model, Runnable release, RunConfig config, boolean last) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            boolean sample = last || validator.hasTimeForSample();
            return Cancellation.call(
                () -> closed, () -> validator.validate(model, config, sample, last));
          } finally {
            release.run();
          }
        },
        executor);
  }

  CompletionStage<Validation> validateUntrained(RunConfig config, Consumer<Validation> early) {
    return CompletableFuture.supplyAsync(
        () -> Cancellation.call(() -> closed, () -> validator.validateUntrained(config, early)),
        executor);
  }

  @Override
  public void close() {
    closed = true;
    validator.close();
  }
}
