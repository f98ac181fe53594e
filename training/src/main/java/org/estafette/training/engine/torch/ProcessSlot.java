package org.estafette.training.engine.torch;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Holds at most one process of the engine, and replaces it when it has failed. */
final class ProcessSlot implements AutoCloseable {
  private @Nullable TorchProcess process;

  /** A process of that Python, which is started if need be. */
  TorchProcess of(Path python) {
    TorchProcess started = process;
    if (started == null || started.hasFailed() || !started.python().equals(python)) {
      close();
      started = new TorchProcess(python);
      process = started;
    }
    return started;
  }

  /** Leaves the process to whoever has it now. */
  void release() {
    process = null;
  }

  @Override
  public void close() {
    if (process != null) {
      process.close();
      process = null;
    }
  }
}
