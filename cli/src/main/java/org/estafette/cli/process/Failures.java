package org.estafette.cli.process;

import java.io.UncheckedIOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.estafette.device.DeviceLostException;
import org.estafette.training.process.ProcessFailure;
import org.estafette.training.score.Rewards;

/** What a command says about a failure, which its parent process also looks for. */
public final class Failures {
  /** Begins every message about a failure. */
  public static final String PREFIX = "estafette: ";

  private Failures() {}

  /** The failure itself, without the exceptions that have only carried it. */
  public static Throwable cause(Throwable t) {
    Throwable cause = t;
    while ((cause instanceof ExecutionException
            || cause instanceof CompletionException
            || cause instanceof UncheckedIOException
            || (cause instanceof IllegalStateException && Rewards.isFatal(cause.getCause())))
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    ProcessFailure process = ProcessFailure.in(cause);
    DeviceLostException device = DeviceLostException.in(cause);
    return process != null ? process : device != null ? device : cause;
  }
}
