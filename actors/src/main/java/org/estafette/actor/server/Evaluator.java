package org.estafette.actor.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.monitor.Validation;
import org.estafette.actor.validation.ModelAt;
import org.estafette.actor.validation.Validator;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** Runs a {@link Validator} on another thread than the actor's. */
record Evaluator(Validator validator, Executor executor) implements ModelEvaluator {
  @Override
  public CompletionStage<@Nullable Validation> validate(
      Lease parameters, long version, long tokens, RunConfig config, boolean last) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (parameters) {
            ModelAt model = new ModelAt(parameters.vector(), version, tokens);
            return validator.validate(model, config, last || validator.hasTimeForSample(), last);
          }
        },
        executor);
  }

  /** See {@link Validator#validateUntrained}. */
  CompletionStage<Validation> validateUntrained(RunConfig config, Consumer<Validation> early) {
    return CompletableFuture.supplyAsync(
        () -> validator.validateUntrained(config, early), executor);
  }

  @Override
  public void close() {
    validator.close();
  }
}
