package org.estafette.actor.cli;

import java.util.concurrent.atomic.AtomicInteger;
import sun.misc.Signal;

/**
 * Handles Ctrl+C, SIGTERM and SIGHUP, which closing the terminal sends: the first signal ends the
 * run properly, the third ends the process at once. A signal that was ignored when the process
 * started, as SIGHUP is under {@code nohup}, remains so.
 */
public final class InterruptHandler {
  private InterruptHandler() {}

  /**
   * Calls {@code stop} at the first SIGTERM. SIGINT and SIGHUP, which a terminal sends to the whole
   * process group, are ignored: the parent process handles them.
   */
  static void onTermination(Runnable stop) {
    onFirst(stop);
    Signal.handle(new Signal("INT"), sun.misc.SignalHandler.SIG_IGN);
    Signal.handle(new Signal("HUP"), sun.misc.SignalHandler.SIG_IGN);
  }

  /** Calls {@code stop} at the first SIGINT, SIGTERM or SIGHUP. */
  public static void onFirst(Runnable stop) {
    AtomicInteger seen = new AtomicInteger();
    sun.misc.SignalHandler handler =
        signal -> {
          int n = seen.incrementAndGet();
          if (n == 1) {
            stop.run();
          } else if (n >= 3) {
            Runtime.getRuntime().halt(ExitStatus.INTERRUPTED.code());
          }
        };
    Signal.handle(new Signal("INT"), handler);
    Signal.handle(new Signal("TERM"), handler);
    Signal.handle(new Signal("HUP"), handler);
  }
}
