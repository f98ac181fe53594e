package org.estafette.actor.server;

import java.util.concurrent.CompletionStage;
import org.estafette.memory.Lease;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.Validation;
import org.jspecify.annotations.Nullable;

/** Evaluates a run's model on validation data. */
interface ModelEvaluator extends AutoCloseable {
  /**
   * Scores these parameters; takes over the lease. Completes with null if nobody has validation
   * data.
   *
   * @param version of the model
   * @param tokens that it was trained on
   * @param config says how much to evaluate; users' training processes ignore it
   * @param last whether these are the run's final parameters
   */
  CompletionStage<@Nullable Validation> validate(
      Lease parameters, long version, long tokens, RunConfig config, boolean last);

  @Override
  void close();
}
