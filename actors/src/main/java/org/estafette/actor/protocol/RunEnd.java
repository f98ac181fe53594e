package org.estafette.actor.protocol;

/**
 * Why a run, or a node's part in it, has ended. Messages and files carry the {@link #reason} as
 * text, which only {@link #parse} interprets.
 */
public sealed interface RunEnd {
  RunEnd FINISHED = new Finished();

  RunEnd INTERRUPTED = new Interrupted();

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

  record Finished() implements RunEnd {
    @Override
    public String reason() {
      return "finished";
    }
  }

  record Interrupted() implements RunEnd {
    @Override
    public String reason() {
      return "interrupted";
    }
  }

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
