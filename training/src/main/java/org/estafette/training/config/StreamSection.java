package org.estafette.training.config;

import com.typesafe.config.Config;
import java.util.List;
import org.estafette.format.data.DataFiles;
import org.estafette.training.config.setting.Settings;

/**
 * The keys by which text is read in blocks; see docs/pretraining.md.
 *
 * @param mode the value of {@code data.stream}
 * @param weights of the paths; empty if they count by their sizes
 */
public record StreamSection(String mode, List<Double> weights) {
  public static final String MODE = "data.stream";
  public static final String WEIGHTS = "data.weights";
  public static final String POSITION = "data.position";

  /** Other data than text is never streamed. */
  public static StreamSection of(RunConfig config) {
    Config keys = config.source().getConfig("estafette");
    return config.data().isText()
        ? new StreamSection(keys.getString(MODE), List.copyOf(keys.getDoubleList(WEIGHTS)))
        : new StreamSection("off", List.of());
  }

  /** Settings with which other data than the run's is read whole. */
  public static Settings off(String reason) {
    return Settings.NONE
        .withDerived(MODE, "off", reason)
        .withDerived(WEIGHTS, List.of(), reason)
        .withDerived(POSITION, "", reason);
  }

  /** Whether the text is streamed. A new run has settled this before it reads any. */
  public boolean enabled() {
    return DataFiles.isStreamed(mode);
  }
}
