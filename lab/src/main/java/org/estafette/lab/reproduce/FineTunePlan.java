package org.estafette.lab.reproduce;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.run.RunParts;
import org.estafette.training.validation.HeldOutBatches;

/**
 * A fine-tune on chats as {@code train} has planned it.
 *
 * @param parameters that are trained
 * @param heldOut chats on which its loss is measured
 * @param checksum of the held-out chats
 * @param bytesOfWorker the memory of a run with one worker, apart from the base, which runs share
 */
record FineTunePlan(
    RunConfig config, long steps, long parameters, int heldOut, int checksum, long bytesOfWorker) {
  private static final int MOST_HELD_OUT = 100;

  static FineTunePlan of(RunParts parts) {
    RunConfig config = parts.config();
    int heldOut = Math.min(MOST_HELD_OUT, chats(parts).examples().validation().size());
    HeldOutBatches batches = new HeldOutBatches(parts.dataset(), 1);
    return new FineTunePlan(
        config,
        parts.budget().steps(),
        parts.model().layout().parameters(),
        heldOut,
        IntStream.range(0, batches.count()).map(batches::checksum).reduce(0, (a, b) -> 31 * a + b),
        parts.memory().orElseThrow().bytes() - parts.engine().memory().shared().bytes());
  }

  /**
   * @throws ConfigException if the data is something else
   */
  static ExampleDataset chats(RunParts parts) {
    if (parts.dataset() instanceof ExampleDataset chats && !chats.examples().paired()) {
      return chats;
    }
    throw new ConfigException(
        "reproduce machines: "
            + parts.config().data().path()
            + " holds plain text or preferences (expected chats, as in docs/chats.md)");
  }

  long tokens() {
    return config.tokens();
  }

  double tokensPerStep() {
    return (double) tokens() / steps;
  }

  /** Whether machines join it. */
  boolean several() {
    return !config.simulation().nodes().isEmpty();
  }

  /** The same plan with these settings. Its steps are not counted anew. */
  FineTunePlan with(Map<String, String> pairs) {
    return with(ConfigReader.set(pairs));
  }

  FineTunePlan with(Settings settings) {
    return new FineTunePlan(
        config.with(settings), steps, parameters, heldOut, checksum, bytesOfWorker);
  }

  /** The same, but the keys that the user has set stay as they are. */
  FineTunePlan withDefaults(Map<String, String> settings) {
    Map<String, String> open = new HashMap<>(settings);
    open.keySet().removeIf(config::isSet);
    return with(open);
  }
}
