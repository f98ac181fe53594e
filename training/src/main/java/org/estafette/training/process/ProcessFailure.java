package org.estafette.training.process;

import org.jspecify.annotations.Nullable;

/**
 * A process has ended, hangs, or does not follow the protocol. The message says which process, how
 * it ended, and the last lines of its output.
 */
public final class ProcessFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** A process is replaced so often unless it has worked in between. */
  private static final int RETRIES = 3;

  private enum Kind {
    LEFT,
    LOST_AFTER_WORK,
    LOST,
    REFUSED
  }

  private final Kind kind;
  private final int retries;

  private ProcessFailure(String message, Kind kind, int retries) {
    super(message);
    this.kind = kind;
    this.retries = retries;
  }

  /** A lost process. {@code worked} is whether it had done enough to be worth replacing again. */
  static ProcessFailure lost(String message, boolean worked) {
    return new ProcessFailure(message, worked ? Kind.LOST_AFTER_WORK : Kind.LOST, RETRIES);
  }

  /** The process has left on purpose, with nothing lost. */
  static ProcessFailure left(String message) {
    return new ProcessFailure(message, Kind.LEFT, 0);
  }

  /** The process cannot take part in the run, and no other one could. */
  static ProcessFailure refused(String message) {
    return new ProcessFailure(message, Kind.REFUSED, 0);
  }

  /** The same failure if at most so many further processes are worth trying. */
  public ProcessFailure withRetries(int most) {
    return new ProcessFailure(String.valueOf(getMessage()), kind, Math.min(retries, most));
  }

  /** Whether the process left on purpose, and so is not restarted. */
  public boolean orderly() {
    return kind == Kind.LEFT;
  }

  /** Whether the process cannot take part in the run. */
  public boolean isRefusal() {
    return kind == Kind.REFUSED;
  }

  /** The failures in a row without work in between, if there were so many before this one. */
  public int inARow(int before) {
    return kind == Kind.LOST_AFTER_WORK ? 1 : before + 1;
  }

  /** Whether no further process is worth trying, after so many failures before this one. */
  public boolean isLast(int before) {
    return inARow(before) > retries;
  }

  /** The process's failure that led to this exception; null if it has another cause. */
  public static @Nullable ProcessFailure in(@Nullable Throwable e) {
    for (Throwable t = e; t != null; t = t.getCause()) {
      if (t instanceof ProcessFailure failure) {
        return failure;
      }
    }
    return null;
  }
}
