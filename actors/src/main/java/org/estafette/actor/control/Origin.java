package org.estafette.actor.control;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/**
 * Name, origin and folder of a run.
 *
 * @param past replays the metrics that a resumed run had recorded up to its checkpoint
 * @param resumed the checkpoint that it was resumed from; null for a new run
 * @param configWriter writes the effective configuration, so that the run can be resumed with it
 * @param folder the run folder; null if it has none
 */
public record Origin(
    String name,
    String release,
    Consumer<Consumer<Metric>> past,
    RunStatus.@Nullable CheckpointStatus resumed,
    ConfigWriter configWriter,
    @Nullable Path folder) {
  public Origin(String name, String release, ConfigWriter configWriter) {
    this(name, release, to -> {}, null, configWriter, null);
  }

  public Origin at(Path runFolder) {
    return new Origin(name, release, past, resumed, configWriter, runFolder);
  }

  /** The folder for history files; null if the run has no folder. */
  public @Nullable Path historyFolder() {
    return folder == null ? null : folder.resolve("history");
  }

  /** For a run that does not save its configuration. */
  public static Origin none(String name) {
    return new Origin(name, "", hocon -> {});
  }

  @FunctionalInterface
  public interface ConfigWriter {
    /**
     * Replaces the saved configuration.
     *
     * @throws IOException if it cannot be written; then the previous one is unchanged
     */
    void write(String hocon) throws IOException;
  }
}
