package org.estafette.training.feature.stages;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;

/** What a stage host gets from the run's coordinator. Its methods may block for long. */
public interface StageSource extends AutoCloseable {
  StageFacts facts();

  /** Where this machine may have a copy of {@code model.init}; it has not been checked. */
  Optional<Path> copy();

  /**
   * These tensors of the frozen model, in the run's format. Those of an earlier call that are not
   * among them may be removed from the disk.
   *
   * @throws IOException if the link fails for too long, or the thread is interrupted
   * @throws org.estafette.training.config.setting.ConfigException if trying again cannot help
   */
  StoredWeights weights(Layout tensors) throws IOException;

  @Override
  void close();
}
