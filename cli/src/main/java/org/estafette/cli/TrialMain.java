package org.estafette.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;

/**
 * The process of one trial of a sweep: a usual command, which does not outlive the sweep even if
 * that is killed.
 */
public final class TrialMain {
  private static final long POLL_MILLIS = 100;

  private TrialMain() {}

  /** Takes the sweep's process id, the folder of its trials, and then the command. */
  public static void main(String[] args) throws IOException, InterruptedException {
    long sweep = Long.parseLong(args[0]);
    try (var _ = lock(Path.of(args[1]))) {
      endWithout(sweep);
      Thread.ofPlatform().daemon().name("estafette-sweep-watch").start(() -> watch(sweep));
      Main.main(Arrays.copyOfRange(args, 2, args.length));
    }
  }

  /** Waits until no trial writes to this folder, which one of a killed sweep does for a moment. */
  static Flock lock(Path trials) throws IOException, InterruptedException {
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

  private static void watch(long sweep) {
    try {
      while (true) {
        Thread.sleep(POLL_MILLIS);
        endWithout(sweep);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * An orphan has another parent at once, whereas a dead process looks alive until it is reaped. On
   * Windows it keeps its dead parent.
   */
  private static void endWithout(long sweep) {
    ProcessHandle self = ProcessHandle.current();
    if (self.parent().filter(parent -> parent.pid() == sweep && parent.isAlive()).isEmpty()) {
      self.descendants().forEach(ProcessHandle::destroyForcibly);
      Runtime.getRuntime().halt(ExitStatus.RUN.code());
    }
  }
}
