package org.estafette.cli.train;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.estafette.platform.Flock;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;

/** The lock that a trial of a sweep holds while it is at work. */
public final class TrialLock {
  private static final long POLL_MILLIS = 100;

  private TrialLock() {}

  /** Waits until no trial writes to this folder, which those of a killed sweep do for a moment. */
  static void awaitAll(Path trials) throws IOException, InterruptedException {
    for (Path file : Folders.listIfExists(trials)) {
      if (file.toString().endsWith(".lock")) {
        take(file).close();
      }
    }
  }

  /** Waits for the lock on this file. */
  public static Flock take(Path file) throws IOException, InterruptedException {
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
