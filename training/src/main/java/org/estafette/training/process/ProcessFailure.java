package org.estafette.training.process;

import org.jspecify.annotations.Nullable;

/**
 * A process has ended, hangs, or does not follow the protocol. The message says which process, how
 * it ended, and the last lines of its output.
 */
public final class ProcessFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean orderly;
  private final boolean worked;

  private ProcessFailure(String message, boolean orderly, boolean worked) {
    super(message);
    this.orderly = orderly;
    this.worked = worked;
  }

  /**
   * The process was lost.
   *
   * @param worked whether it had completed a round
   */
  static ProcessFailure lost(String message, boolean worked) {
    return new ProcessFailure(message, false, worked);
  }

  /** The process has left on purpose, with nothing lost. */
  static ProcessFailure left(String message) {
    return new ProcessFailure(message, true, true);
  }

  /** Whether the process left on purpose, and so is not restarted. */
  public boolean orderly() {
    return orderly;
  }

  /** Whether the process had completed a round, so that restarting it is worthwhile. */
  public boolean worked() {
    return worked;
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
