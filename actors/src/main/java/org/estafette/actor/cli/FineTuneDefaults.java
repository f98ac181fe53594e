package org.estafette.actor.cli;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.StoredAdapter;

/** The defaults that {@code --lora} and chats add to those of {@code --model}. */
final class FineTuneDefaults {
  /**
   * The adapters' learning rate times the model's width. That is 6e-4 for a width of 576, where it
   * was measured with an alpha of 64; wider models need less.
   */
  private static final double RATE = 0.35;

  private static final double MAX_RATE = 0.003;

  /** Tokens of a step in a run of about {@link #SHORT_RUN} tokens or fewer. */
  private static final int SMALLEST_STEP = 256;

  private static final int SHORT_RUN = 16_000;
  private static final int LARGEST_STEP = 4096;

  private FineTuneDefaults() {}

  /**
   * The defaults of {@code --lora} for that model. An adapter keeps its rank, alpha and targets.
   *
   * @param set the values of {@code --set}, which may name an adapter too
   */
  static Map<String, String> lora(ModelFolder model, Map<String, String> set) {
    Map<String, String> defaults = new LinkedHashMap<>();
    defaults.put("model.fine-tuning", "true");
    defaults.put("inner.rate", twoDigits(Math.min(MAX_RATE, RATE / model.form().width())));
    StoredAdapter given = model.adapters();
    int rank = given == null ? 16 : given.config().rank();
    defaults.put("model.lora.rank", String.valueOf(rank));
    if (given == null && set.getOrDefault("model.adapter", "").matches("(\"\")?")) {
      defaults.put("model.lora.alpha", "64");
      defaults.put("model.lora.targets", "all");
      defaults.put("model.lora.tokens", "auto");
    }
    return defaults;
  }

  /**
   * The defaults once the data is known; none for plain text without {@code --lora}.
   *
   * @param run the configuration without them
   * @param tokens the length of the run
   */
  static Map<String, String> of(RunConfig run, Dataset data, long tokens) {
    boolean examples = data instanceof ExampleDataset;
    if (!examples && !run.source().getBoolean("estafette.model.fine-tuning")) {
      return Map.of();
    }
    Map<String, String> defaults = new LinkedHashMap<>();
    defaults.put("model.fine-tuning", "true");
    int step = tokensPerStep(tokens);
    int context = run.model().context();
    // Whoever sets the batch means sequences that fill the context.
    if (!run.typed("model.batch") && ConfigReader.isDefault(run, "model.batch")) {
      defaults.put("model.batch", String.valueOf(Math.max(1, step / context)));
      if (examples && step < context) {
        defaults.put("data.pack-tokens", String.valueOf(step));
      }
    }
    if (run.withoutServer() && run.workers().count() > 1) {
      // Neighbours average their steps, where a server would add them up.
      double gain = Math.min(2, Math.sqrt(run.workers().count()));
      defaults.put("inner.rate", twoDigits(gain * run.inner().rate()));
    }
    return defaults;
  }

  /**
   * A short run learns most from many small steps. A longer one can afford larger steps, which are
   * less noisy and need fewer exchanges: four times the tokens double both their size and number.
   */
  private static int tokensPerStep(long tokens) {
    int step = SMALLEST_STEP;
    for (long run = 4L * SHORT_RUN; run <= tokens && step < LARGEST_STEP; run *= 4) {
      step *= 2;
    }
    return step;
  }

  private static String twoDigits(double number) {
    return String.format(Locale.ROOT, "%.2g", number);
  }
}
