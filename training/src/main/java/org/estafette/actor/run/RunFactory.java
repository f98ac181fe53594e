package org.estafette.actor.run;

import java.util.function.Consumer;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.data.UnreadableDataException;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.memory.Layout;
import org.estafette.notice.Notices;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;

/**
 * Kept for commands that were copied from the released example {@code ParametersCommand}.
 *
 * @deprecated use {@link RunBuilder}
 */
@Deprecated
public final class RunFactory implements AutoCloseable {
  private final RunParts parts;

  private RunFactory(RunParts parts) {
    this.parts = parts;
  }

  /** Reads the data and opens the device. */
  public static RunFactory open(RunConfig config, ReadProgress progress, Consumer<String> notices)
      throws UnreadableDataException {
    try {
      return new RunFactory(
          RunBuilder.open(config.successor(), progress, Notices.asLines(notices)));
    } catch (org.estafette.format.data.file.UnreadableDataException e) {
      throw new UnreadableDataException(e);
    }
  }

  /** The tensors of the model. */
  public Layout layout() {
    return parts.model().layout();
  }

  @Override
  public void close() {
    parts.close();
  }
}
