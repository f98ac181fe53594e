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

  private final boolean orderly;
  private final boolean worked;
  private final int retries;

  private ProcessFailure(String message, boolean orderly, boolean worked, int retries) {
    super(message);
    this.retries = retries;
    this.orderly = orderly;
    this.worked = worked;
  }

  /**
   * The process was lost.
   *
   * @param worked whether it had completed a round
   */
  static ProcessFailure lost(String message, boolean worked) {
    return new ProcessFailure(message, false, worked, RETRIES);
  }

  /** The process has left on purpose, with nothing lost. */
  static ProcessFailure left(String message) {
    return new ProcessFailure(message, true, true, 0);
  }

  /** The same failure if only so many further processes are worth trying. */
  ProcessFailure withRetries(int most) {
    return new ProcessFailure(String.valueOf(getMessage()), orderly, worked, most);
  }

  /** The same failure if no further process is to be tried. */
  public ProcessFailure forGood() {
    return withRetries(0);
  }

  /** Whether the process left on purpose, and so is not restarted. */
  public boolean orderly() {
    return orderly;
  }

  /** The failures in a row without work in between, if there were so many before this one. */
  public int inARow(int before) {
    return worked ? 1 : before + 1;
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
