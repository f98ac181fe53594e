package org.estafette.actor.protocol;

/**
 * Why a run has ended, or a node's part in it. Messages and files carry the {@link #reason}, and
 * only {@link #parse} reads it.
 */
public sealed interface RunEnd {
  /** The end of a run that has used up its budget. */
  RunEnd FINISHED = new Finished();

  /** The end by a signal, such as that of Ctrl+C. */
  RunEnd INTERRUPTED = new Interrupted();

  /** The end in words. */
  String reason();

  /** Why a run has ended before its budget was used up, for its verdict; empty if it has not. */
  default String whyStopped() {
    return switch (this) {
      case Finished _ -> "";
      case Interrupted _ -> "it got a signal, as from Ctrl+C, a preemption or a time limit";
      case Stopped(String by) -> "it got the command to stop (" + by + ")";
      case Other(String why) -> why;
    };
  }

  /** The end that has this reason. */
  static RunEnd parse(String reason) {
    if (reason.equals(FINISHED.reason())) {
      return FINISHED;
    }
    if (reason.equals(INTERRUPTED.reason())) {
      return INTERRUPTED;
    }
    return reason.startsWith(Stopped.PREFIX)
        ? new Stopped(reason.substring(Stopped.PREFIX.length()))
        : new Other(reason);
  }

  /** The run has used up its budget. */
  record Finished() implements RunEnd {
    @Override
    public String reason() {
      return "finished";
    }
  }

  /** A signal has ended the run. */
  record Interrupted() implements RunEnd {
    @Override
    public String reason() {
      return "interrupted";
    }
  }

  /** Somebody has stopped the run by a command. */
  record Stopped(String by) implements RunEnd {
    private static final String PREFIX = "stopped by ";

    @Override
    public String reason() {
      return PREFIX + by;
    }
  }

  /** The run cannot go on, or a node has left without learning how it ends. */
  record Other(String reason) implements RunEnd {}
}
