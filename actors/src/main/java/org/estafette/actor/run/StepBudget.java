package org.estafette.actor.run;

import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.ProcessModel;

/**
 * The length of a run in local steps. Users give it in tokens; if external processes read the data,
 * the tokens of a step are only known from their reports. Thread-safe.
 */
public final class StepBudget {
  private final long tokens;
  private final boolean measuresTokens;

  /** If external processes read the data, 1 until their first report. */
  private volatile double tokensPerStep;

  StepBudget(RunConfig config, Dataset dataset) {
    this.tokens = config.tokens();
    this.measuresTokens = config.data().kind().name().equals(ProcessModel.KIND);
    // An underestimate is corrected later; an overestimate could end the run before that.
    this.tokensPerStep = measuresTokens ? 1 : dataset.newBatch(config.model().stepBatch()).tokens();
  }

  /** Tokens of the whole run, as configured at its start. */
  public long tokens() {
    return tokens;
  }

  /** Local steps of the whole run. */
  public long steps() {
    return steps(tokens);
  }

  /** Local steps of a run of that many tokens. */
  public long steps(long tokens) {
    return Math.max(1, (long) Math.ceil(tokens / tokensPerStep));
  }

  /**
   * The tokens that count against the budget after these steps. Unless the tokens of a step are
   * measured, a step counts in full even if it had fewer.
   */
  public long spent(long steps, long tokens) {
    return measuresTokens ? tokens : Math.max(tokens, steps * tokensPerStep());
  }

  /** Tokens of one local step. */
  int tokensPerStep() {
    return (int) Math.max(1, Math.round(tokensPerStep));
  }

  /** Whether only the external processes know how many tokens a step has. */
  public boolean measuresTokens() {
    return measuresTokens;
  }

  /** Updates the tokens per step, which convert the budget and the schedule to steps. */
  public void measured(long steps, long tokens) {
    if (measuresTokens && steps > 0 && tokens > 0) {
      tokensPerStep = (double) tokens / steps;
    }
  }
}
