package org.estafette.platform;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * The requests to stop that reach this process. A signal that was ignored when the process started,
 * as SIGHUP is under {@code nohup}, remains so.
 *
 * <p>Windows has no SIGHUP, and a process cannot send SIGTERM there. A parent sets {@link
 * #STOP_ON_INPUT} instead, and each byte that it writes to the standard input counts as SIGTERM.
 */
public final class Signals {
  /** The environment variable which says that the standard input is a pipe for such requests. */
  static final String STOP_ON_INPUT = "ESTAFETTE_STOP_ON_INPUT";

  private static final long POLL_MILLIS = 100;

  /** There is one standard input, so there is one reader. */
  static final Signals OWN =
      new Signals(Platform.current(), Signals::install, System.getenv(), System.in);

  /** The signal handlers of a process. */
  interface Handlers {
    /** Replaces the handler of a signal; null ignores the signal. */
    void set(String signal, @Nullable Runnable action);
  }

  private final List<String> fromTerminal;
  private final List<String> fromOthers;
  private final Handlers handlers;
  private final @Nullable InputStream requests;
  private final AtomicReference<@Nullable Runnable> onRequest = new AtomicReference<>();

  Signals(
      Platform platform, Handlers handlers, Map<String, String> environment, InputStream input) {
    this.fromTerminal =
        platform.os() == Platform.Os.WINDOWS ? List.of("INT") : List.of("INT", "HUP");
    // Slurm and others warn of a job's end with SIGUSR1.
    this.fromOthers =
        platform.os() == Platform.Os.WINDOWS ? List.of("TERM") : List.of("TERM", "USR1");
    this.handlers = handlers;
    this.requests = "1".equals(environment.get(STOP_ON_INPUT)) ? input : null;
  }

  /**
   * Calls {@code action}, in place of an earlier one, at each SIGINT, SIGTERM, SIGHUP and SIGUSR1.
   */
  public void onStop(Runnable action) {
    fromTerminal.forEach(signal -> handlers.set(signal, action));
    fromOthers.forEach(signal -> handlers.set(signal, action));
    InputStream input = requests;
    if (onRequest.getAndSet(action) == null && input != null) {
      Thread.ofPlatform().name("estafette-stop-requests").daemon().start(() -> watch(input));
    }
  }

  /** Ignores SIGINT and SIGHUP, which a terminal sends to all of its processes. */
  public void ignoreTerminal() {
    fromTerminal.forEach(signal -> handlers.set(signal, null));
  }

  /** Polls, because on Windows a blocked read of the standard input stalls the loading of DLLs. */
  private void watch(InputStream input) {
    try {
      while (true) {
        Runnable action = onRequest.get();
        if (action != null && input.available() > 0 && input.read() >= 0) {
          Thread.ofPlatform().name("estafette-stop").daemon().start(action);
        } else {
          Thread.sleep(POLL_MILLIS);
        }
      }
    } catch (IOException | InterruptedException e) {
      // The pipe is gone, so no request can follow.
    }
  }

  private static void install(String signal, @Nullable Runnable action) {
    Signal.handle(new Signal(signal), action == null ? SignalHandler.SIG_IGN : _ -> action.run());
  }
}
