package org.estafette.cli.train;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;

/** The lock on the folder of a sweep's trials, which the trial at work holds. */
public final class TrialLock {
  private static final long POLL_MILLIS = 100;

  private TrialLock() {}

  /** Waits until no trial writes to this folder, which one of a killed sweep does for a moment. */
  public static Flock take(Path trials) throws IOException, InterruptedException {
    Path file = Files.createDirectories(trials).resolve(".lock");
    while (true) {
      Files.write(file, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      Flock lock = Platform.current().files().tryLock(file);
      if (lock != null) {
        return lock;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
