package org.estafette.training.validation;

import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.monitor.ValidationWork;
import org.estafette.training.run.RunParts;

/**
 * How much a fine-tune validates, so that validation and samples take a tenth of its work. The plan
 * counts tokens, not seconds, so that the same run validates the same examples on every machine.
 *
 * @param whole batches on which the untrained and the final model are measured
 * @param curve the first of these, on which the model is measured in between
 * @param interval training tokens between two validations
 * @param sampleTokens limit for a sample that answers no question
 */
record ValidationPlan(int whole, int curve, long interval, int sampleTokens) {
  private static final double SHARE = 0.1;

  /** What a validated token costs, in trained ones: it needs no backward pass. */
  private static final double VALIDATED_TOKEN = 0.4;

  /** The same for a sampled token, for which all weights are read from memory. */
  private static final double SAMPLED_TOKEN = 10;

  /** Parameters times tokens that take under a second; that much is always allowed. */
  private static final double TRIFLE = 5e9;

  /** The part of the budget that is left for samples. */
  private static final double FOR_SAMPLES = 0.1;

  /** The part that each of the two whole passes may take if it then covers all of the data. */
  private static final double FOR_ALL_DATA = 0.43;

  /** The same if it cannot, in which case a better curve is worth more. */
  private static final double FOR_SOME_DATA = 0.25;

  /** The curve has n points of n times that many tokens: its number and precision grow alike. */
  private static final double POINT_TOKENS = 400;

  /** Before and after mean little on fewer tokens, so a very short run exceeds its budget. */
  private static final double FEWEST_TOKENS = 2000;

  /** More batches would hardly change the figure, and would keep the user waiting at the end. */
  private static final int MOST_BATCHES = 256;

  private static final int FEWEST_POINTS = 2;
  private static final int SHORTEST_SAMPLE = 32;

  /** That of a fine-tune with these held-out batches. */
  static ValidationPlan ofFineTune(RunParts parts, RunConfig config, HeldOutBatches batches) {
    EvaluationSection keys = config.output().evaluation();
    // Examples are few and were held out to be measured; a text's validation part may be endless.
    int limit = batches.ofExamples() && !keys.setsBatches() ? MOST_BATCHES : keys.batches();
    int usable = Math.min(batches.count(), limit);
    int seen = Math.min(usable, MOST_BATCHES);
    double batchTokens = Math.max(1, (double) batches.tokens(seen) / seen);
    return of(keys, config.tokens(), parts.model().spec().base().parameters(), usable, batchTokens);
  }

  /** A run from scratch validates exactly as its keys say. */
  static ValidationPlan fromScratch(RunConfig config, int batches) {
    EvaluationSection keys = config.output().evaluation();
    int count = Math.min(batches, keys.batches());
    long interval = Math.max(1, (long) (keys.every() * config.tokens()));
    return new ValidationPlan(count, count, interval, keys.sample());
  }

  /**
   * What the plan costs. The samples in between are left out, because their time is limited.
   *
   * @param untrained whether the untrained model is validated
   */
  ValidationWork work(RunParts parts, boolean untrained) {
    double batch = VALIDATED_TOKEN * parts.budget().tokensPerStep();
    double sample = parts.model().spec().isLanguageModel() ? SAMPLED_TOKEN * sampleTokens : 0;
    double last = whole * batch + sample;
    return new ValidationWork(untrained ? last : 0, curve * batch, interval, last);
  }

  /**
   * Keys that differ from their defaults are followed, whatever that costs.
   *
   * @param tokens the run's length
   * @param parameters of the model, frozen ones included
   * @param batches of validation data that may be used
   * @param batchTokens mean tokens of such a batch, without padding
   */
  static ValidationPlan of(
      EvaluationSection keys, long tokens, long parameters, int batches, double batchTokens) {
    double budgetTokens = Math.max(SHARE * tokens / VALIDATED_TOKEN, TRIFLE / parameters);
    double budget = budgetTokens / batchTokens;
    int whole;
    if (keys.setsBatches()) {
      whole = Math.min(batches, keys.batches());
    } else if (batches <= FOR_ALL_DATA * budget) {
      whole = batches;
    } else {
      double wanted = Math.max(FOR_SOME_DATA * budget, FEWEST_TOKENS / batchTokens);
      whole = Math.clamp((long) wanted, 1, batches);
    }
    double left = Math.max(0, (1 - FOR_SAMPLES) * budget - 2.0 * whole);
    long points = Math.max(1, Math.round(1 / keys.every()) - 1);
    long interval = (long) (keys.every() * tokens);
    if (!keys.setsEvery()) {
      long ofWholePasses = (long) (left / whole);
      long balanced = keys.setsBatches() ? 0 : (long) Math.sqrt(left * batchTokens / POINT_TOKENS);
      points = Math.clamp(Math.max(ofWholePasses, balanced), FEWEST_POINTS, points);
      interval = Math.ceilDiv(tokens, points + 1);
    }
    int curve = keys.setsBatches() ? whole : Math.clamp((long) (left / points), 1, whole);
    // The first and the last sample share the budget; those in between are limited by time.
    double sample = FOR_SAMPLES * budgetTokens * VALIDATED_TOKEN / SAMPLED_TOKEN / 2;
    int sampleTokens =
        keys.setsSample()
            ? keys.sample()
            : Math.clamp((long) sample, SHORTEST_SAMPLE, keys.sample());
    return new ValidationPlan(whole, curve, Math.max(1, interval), sampleTokens);
  }
}
