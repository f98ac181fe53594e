package org.estafette.cli.process;

import java.util.concurrent.atomic.AtomicInteger;
import org.estafette.platform.Platform;

/**
 * Handles Ctrl+C, SIGTERM, SIGUSR1 and SIGHUP, which closing the terminal sends: the first signal
 * ends the run properly, the third ends the process at once. A signal that was ignored when the
 * process started, as SIGHUP is under {@code nohup}, remains so.
 */
public final class InterruptHandler {
  private static volatile boolean received;

  private InterruptHandler() {}

  /**
   * As {@link #onFirst}, but also if a signal has come before. {@code stop} may be called twice.
   */
  public static void onFirstOrNow(Runnable stop) {
    onFirst(stop);
    if (received) {
      stop.run();
    }
  }

  /** Whether any handler of this process has had a signal. */
  public static boolean received() {
    return received;
  }

  /**
   * Calls {@code stop} at the first SIGTERM. SIGINT and SIGHUP, which a terminal sends to the whole
   * process group, are ignored: the parent process handles them.
   */
  public static void onTermination(Runnable stop) {
    onFirst(stop);
    Platform.current().signals().ignoreTerminal();
  }

  /** Calls {@code stop} at the first of these signals. */
  public static void onFirst(Runnable stop) {
    AtomicInteger seen = new AtomicInteger();
    Runnable handler =
        () -> {
          received = true;
          int n = seen.incrementAndGet();
          if (n == 1) {
            stop.run();
          } else if (n >= 3) {
            Runtime.getRuntime().halt(ExitStatus.INTERRUPTED.code());
          }
        };
    Platform.current().signals().onStop(handler);
  }
}
