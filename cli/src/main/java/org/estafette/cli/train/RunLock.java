package org.estafette.cli.train;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;

/**
 * A lock that shows the Python client that {@code train} is at work in a folder, also before the
 * first heartbeat and until the summary is written. It keeps nobody out.
 */
final class RunLock implements AutoCloseable {
  /** A client takes the lock for a moment to see whether it is free. */
  private static final int ATTEMPTS = 5;

  private static final long PAUSE_NANOS = 10_000_000;

  private @Nullable Flock held;

  /** Takes the lock, unless this object or another process has it. */
  void hold(RunFolder folder) {
    Path file = folder.logs().resolve("train.lock");
    try {
      if (!Files.exists(file)) {
        Files.write(file, new byte[0]);
      }
      for (int i = 0; held == null && i < ATTEMPTS; i++) {
        held = Platform.current().files().tryLock(file);
        if (held == null) {
          LockSupport.parkNanos(PAUSE_NANOS);
        } else {
          // The client can now tell this run's management.json from that of a killed one.
          Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
        }
      }
    } catch (IOException e) {
      // If the folder cannot be written, the run reports that with its own files.
    }
  }

  @Override
  public void close() {
    if (held != null) {
      held.close();
      held = null;
    }
  }
}
