package org.estafette.lab.reproduce;

import com.typesafe.config.ConfigUtil;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.estafette.format.Reading;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.Settings;

/**
 * A byte-level GPT on a text, for comparisons in virtual time.
 *
 * @param steps of the fastest worker in a run of the usual length; each takes a second
 * @param text file, folder or zip; empty for the JDK's sources
 */
record GptTask(int layers, int heads, int width, int context, int steps, String text) {
  /** Sequences of a worker's batch. */
  static final int BATCH = 4;

  private static final int VALIDATION_SEQUENCES = 256;

  private static final Settings READING =
      Settings.NONE.withDerived(
          DataSection.READING,
          Reading.value(Set.of(Reading.WHOLE_DOCUMENTS)),
          "the recorded results hold out whole documents, and draw windows at random");

  /** A run of four workers takes seconds. */
  static GptTask small(int steps, String text) {
    return new GptTask(2, 2, 64, 64, steps, text);
  }

  /** The model of conf/shakespeare.conf; a run of four workers takes minutes. */
  static GptTask large(int steps, String text) {
    return new GptTask(4, 4, 128, 128, steps, text);
  }

  /**
   * Trains, with tuning unless the settings say otherwise.
   *
   * @param work local steps of all workers together, as a multiple of {@link #steps}
   */
  VirtualRun train(String name, int workers, double work, long seed, Map<String, String> settings)
      throws UnreadableDataException {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("data.path", ConfigUtil.quoteString(text));
    all.put("seed", Long.toString(seed));
    all.put("device", "cpu");
    all.put("tuning", "on");
    all.put("model.gpt.layers", Integer.toString(layers));
    all.put("model.gpt.heads", Integer.toString(heads));
    all.put("model.gpt.width", Integer.toString(width));
    all.put("model.context", Integer.toString(context));
    all.put("model.batch", Integer.toString(BATCH));
    all.put("evaluation.every", "0.1");
    all.put("evaluation.sample", "0");
    all.put("workers.count", Integer.toString(workers));
    all.putAll(settings);
    long batch = Long.parseLong(all.get("model.batch"));
    // Validate on the same sequences for every batch size.
    all.put("evaluation.batches", Long.toString(VALIDATION_SEQUENCES / batch));
    all.put("tokens", Long.toString(Math.round(work * steps) * batch * context));
    return VirtualRun.of(name, ConfigReader.read(null, all).with(READING));
  }

  @Override
  public String toString() {
    return "GPT of " + layers + " layers, " + width + " wide, context " + context;
  }
}
