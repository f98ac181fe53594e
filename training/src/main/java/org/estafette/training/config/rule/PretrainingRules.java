package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.Rule.compute;
import static org.estafette.training.config.rule.Rule.twoDigits;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.section.RunKeys;

/**
 * The defaults of {@code --from-scratch}, which follow the model's size; see docs/pretraining.md.
 * Muon's steps are scaled like AdamW's, so the rate suits both.
 */
final class PretrainingRules {
  /** Hoffmann et al., arXiv 2203.15556. */
  private static final int TOKENS_PER_PARAMETER = 20;

  /** The most tokens that are computed at once. Longer steps accumulate their gradient. */
  private static final int MOST_AT_ONCE = 1 << 14;

  /** From this many tokens per step on, orthogonalising all matrices is a small part of a step. */
  private static final int LONG_STEP = 1 << 14;

  /** From this width on, 16 bits save more than their conversions cost. */
  private static final int WIDE = 256;

  private static final String BATCH = "model.batch";
  private static final String OF_STEP =
      "a run of this size learns best from steps of about %,d tokens (arXiv 2401.02954)";

  private static final List<Rule> BY_SIZE =
      List.of(
          compute(
              "model.context",
              _ -> true,
              PretrainingRules::context,
              "published models of this size were trained with such a context"),
          compute(
              "tokens",
              run -> run.is("epochs", "off"),
              run -> TOKENS_PER_PARAMETER * run.model().parameters(),
              TOKENS_PER_PARAMETER
                  + " tokens for each parameter make the most of the computation (arXiv"
                  + " 2203.15556)"),
          compute(
                  "model.accumulate",
                  run -> run.isOpen(BATCH),
                  run ->
                      Math.ceilDiv(
                          sequences(run),
                          Math.max(1, MOST_AT_ONCE / run.values().get(ModelSection.CONTEXT))),
                  OF_STEP)
              .naming(PretrainingRules::stepTokens),
          compute(
                  BATCH,
                  _ -> true,
                  run -> Math.ceilDiv(sequences(run), run.values().get(ModelSection.ACCUMULATE)),
                  OF_STEP)
              .naming(PretrainingRules::stepTokens),
          choose(
              "schedule.kind",
              "wsd",
              run -> run.isOpen("schedule.floor"),
              "a run with a stable rate can be extended, and cooled down at any time"),
          choose(
              "inner.period",
              1,
              run ->
                  TuningRules.stepTokens(run) >= LONG_STEP
                      && Tuning.isOn(run)
                      && run.isOpen("inner.optimizer"),
              "with such long steps, Muon can move every matrix in each"));

  static final List<Rule> ALL =
      Stream.concat(
              Rule.when(run -> run.isNew() && run.isFromScratch(), BY_SIZE).stream(),
              Stream.of(
                  choose(
                      "compute.precision",
                      "auto",
                      PretrainingRules::gainsFromPrecision,
                      "pre-training takes the fastest precision of each device")))
          .toList();

  private PretrainingRules() {}

  private static boolean gainsFromPrecision(Draft run) {
    return run.isNew()
        && (run.isFromScratch()
            || (Tuning.isOn(run)
                && !run.hasModel()
                && run.hasMachine()
                && TuningRules.countsTokens(run)
                && (run.machine().onGpu() || RateRules.width(run) >= WIDE)));
  }

  /** GPT-3's context from 125 million parameters on, GPT-2's from 10 million, and else 256. */
  private static int context(Draft run) {
    long size = run.model().parameters();
    return Math.min(
        run.model().positions(), size >= 125_000_000 ? 2048 : size >= 10_000_000 ? 1024 : 256);
  }

  /** The floating-point operations of the run. */
  private static double computation(Draft run) {
    return 6.0 * run.model().parameters() * run.values().get(RunKeys.TOKENS);
  }

  /** DeepSeek LLM's scaling law for the batch, capped so that a short run keeps enough steps. */
  private static long stepTokens(Draft run) {
    return Math.round(
        Math.min(0.292 * Math.pow(computation(run), 0.3271), CrowdRules.criticalTokens(run)));
  }

  /** The sequences that one worker contributes to a step of {@link #stepTokens}. */
  private static int sequences(Draft run) {
    double tokens = stepTokens(run) / Math.max(1, CrowdRules.effectiveWorkers(run));
    return (int) Math.max(1, Math.round(tokens / run.values().get(ModelSection.CONTEXT)));
  }

  /** DeepSeek LLM's scaling law for the learning rate. */
  static double rate(Draft run) {
    return twoDigits(0.3118 * Math.pow(computation(run), -0.125));
  }
}
