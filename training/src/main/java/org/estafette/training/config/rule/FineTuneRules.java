package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.Rule.compute;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.section.RunKeys;

/**
 * The defaults of {@code --model} and {@code --lora}. Their learning rates are in {@link
 * RateRules}.
 *
 * <p>A step's tokens double with each fourfold length of the run. Momentum is short because it is
 * out of date once other workers have moved, and a lone worker learns at least as well with it.
 */
final class FineTuneRules {
  private static final int CONTEXT = 512;

  /** Tokens of a step in a run of about {@link #SHORT_RUN} tokens or fewer. */
  private static final int SMALLEST_STEP = 256;

  private static final int SHORT_RUN = 16_000;
  private static final int LARGEST_STEP = 4096;

  private static final String RANK = "model.lora.rank";
  private static final String OF_LORA = "the default of --lora";
  private static final String SMALL_STEPS =
      "a fine-tune of this length learns most from steps of about %s tokens";

  private static final List<Rule> MODEL =
      List.of(
          compute(
              "model.context",
              _ -> true,
              run -> Math.min(CONTEXT, run.model().positions()),
              "a fine-tune rarely needs a longer context, which takes much memory"),
          choose("compute.precision", "auto", _ -> true, TuningRules.FASTEST_PRECISION),
          choose(
              "inner.optimizer",
              "adamw",
              Draft::isNew,
              "the usual optimizer for a pretrained model"),
          choose(
              "epochs",
              "auto",
              run -> run.isNew() && run.isOpen("tokens"),
              "the size of its data decides the length of a fine-tune"));

  private static final List<Rule> ADAPTERS =
      List.of(
          choose("model.fine-tuning", true, _ -> true, OF_LORA),
          compute(
              RANK,
              run -> run.model().adapterRank() > 0,
              run -> run.model().adapterRank(),
              "a trained adapter keeps its rank"),
          choose(RANK, 16, _ -> true, OF_LORA),
          choose("model.lora.alpha", 64, FineTuneRules::isNewAdapter, OF_LORA),
          choose("model.lora.targets", "all", FineTuneRules::isNewAdapter, OF_LORA),
          choose("model.lora.tokens", "auto", FineTuneRules::isNewAdapter, OF_LORA),
          compute(
              "model.base",
              run -> run.model().baseFormat() != null,
              run -> Objects.requireNonNull(run.model().baseFormat()),
              "the adapter was trained on a base in this format"));

  private static final List<Rule> DATA =
      List.of(
          choose("model.fine-tuning", true, _ -> true, "the data consists of examples"),
          compute(
                  "data.pack-tokens",
                  FineTuneRules::packsLessThanContext,
                  FineTuneRules::tokensPerStep,
                  SMALL_STEPS)
              .naming(FineTuneRules::tokensPerStep),
          compute(
                  "model.batch",
                  _ -> true,
                  run -> Math.max(1, tokensPerStep(run) / context(run)),
                  SMALL_STEPS)
              .naming(FineTuneRules::tokensPerStep));

  static final List<Rule> ALL =
      Stream.of(
              Rule.when(Draft::hasModel, MODEL),
              Rule.when(FineTuneRules::trainsAdapters, ADAPTERS),
              Rule.when(FineTuneRules::isShort, DATA))
          .flatMap(List::stream)
          .toList();

  private FineTuneRules() {}

  static boolean trainsAdapters(Draft run) {
    return run.hasModel()
        && (run.has(Preset.ADAPTERS)
            || (run.isSet(RANK) && run.values().get(ModelSection.LORA_RANK) > 0));
  }

  /** Whether the run is a short fine-tune. Training all weights on plain text does not count. */
  static boolean isShort(Draft run) {
    return run.hasModel()
        && run.hasData()
        && (run.data().examples() || run.values().get(ModelSection.FINE_TUNING));
  }

  /** A trained adapter keeps its alpha, targets and rows. */
  private static boolean isNewAdapter(Draft run) {
    return run.model().adapterRank() == 0 && run.is("model.adapter", "");
  }

  /** A user who sets the batch expects sequences that fill the context. */
  private static boolean packsLessThanContext(Draft run) {
    return run.data().examples()
        && !run.isSet("model.batch")
        && run.hasDefault("model.batch")
        && tokensPerStep(run) < context(run);
  }

  private static int context(Draft run) {
    return run.values().get(ModelSection.CONTEXT);
  }

  /**
   * A short run learns most from many small steps. A longer one can afford larger steps, which are
   * less noisy and need fewer exchanges: four times the tokens double both their size and number.
   */
  private static int tokensPerStep(Draft run) {
    long tokens = run.values().get(RunKeys.TOKENS);
    int step = SMALLEST_STEP;
    for (long length = 4L * SHORT_RUN; length <= tokens && step < LARGEST_STEP; length *= 4) {
      step *= 2;
    }
    return step;
  }
}
