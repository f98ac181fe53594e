package org.estafette.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.train.TrialLock;

/**
 * The process of one trial of a sweep: a usual command, which does not outlive the sweep even if
 * that is killed.
 */
public final class TrialMain {
  private static final long POLL_MILLIS = 100;

  private TrialMain() {}

  /** Takes the sweep's process id, the file to lock, and then the command. */
  public static void main(String[] args) throws IOException, InterruptedException {
    long sweep = Long.parseLong(args[0]);
    try (var _ = TrialLock.take(Path.of(args[1]))) {
      endWithout(sweep);
      Thread.ofPlatform().daemon().name("estafette-sweep-watch").start(() -> watch(sweep));
      Main.main(Arrays.copyOfRange(args, 2, args.length));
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
