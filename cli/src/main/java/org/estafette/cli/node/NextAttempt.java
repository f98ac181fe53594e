package org.estafette.cli.node;

import java.time.Duration;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Supervisor;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/** Decides when a paired machine asks for a run again, after its node for that run has ended. */
final class NextAttempt {
  /** The status with which a node says that it has lost its run, which may still be there. */
  static final ExitStatus LOST = ExitStatus.UNREACHABLE;

  /** The status with which it says that the machine has too little free disk or memory. */
  static final ExitStatus NO_ROOM = ExitStatus.REFUSED;

  private static final int MAX_CRASHES = 3;
  private static final Duration STABLE = Duration.ofMinutes(10);

  /** This many nodes that give up at once, though the run answers, point to a local cause. */
  private static final int MAX_QUICK_LOSSES = 5;

  private static final Duration QUICK = Duration.ofSeconds(20);

  /** Each attempt starts a JVM and leaves a line on both screens, so the pauses grow. */
  private static final long FIRST_PAUSE_SECONDS = 10;

  private static final long LONGEST_PAUSE_SECONDS = 300;

  /** {@code pause} is the wait before joining the same run again; null for never. */
  record Decision(@Nullable Duration pause, Notice notice) {}

  private int losses;
  private int crashes;
  private long pauseSeconds;

  /** Decides after a node has lived for {@code took} and has ended with that status. */
  Decision after(int status, Duration took) {
    if (took.compareTo(QUICK) > 0) {
      losses = 0;
    }
    if (took.compareTo(STABLE) > 0) {
      crashes = 0;
      pauseSeconds = 0;
    }
    if (status == NO_ROOM.code()) {
      return later("room on this machine");
    }
    if (status == LOST.code()) {
      return ++losses < MAX_QUICK_LOSSES
          ? new Decision(
              Duration.ofSeconds(Supervisor.backoffSeconds(losses, 2)),
              Notice.of(Label.WAITING, "for this run or the next"))
          : later("the problem above to clear");
    }
    if (isCrash(status)) {
      // The system also kills a process when other programs take the memory for a while.
      return ++crashes < MAX_CRASHES
          ? new Decision(
              Duration.ZERO,
              Notice.of(Label.LOST, "the node has ended with status " + status + "; joining again"))
          : later("a while, as the node has ended with status " + status + " again");
    }
    return new Decision(null, Notice.of(Label.WAITING, "for the next run"));
  }

  private Decision later(String awaited) {
    pauseSeconds = Math.clamp(pauseSeconds * 3 / 2, FIRST_PAUSE_SECONDS, LONGEST_PAUSE_SECONDS);
    return new Decision(
        Duration.ofSeconds(pauseSeconds),
        Notice.of(
            Label.WAITING, "for " + awaited + "; asking this run again in " + pauseSeconds + " s"));
  }

  /** With any other status, the node has finished, or has said why it cannot take part. */
  private static boolean isCrash(int status) {
    return status != ExitStatus.OK.code()
        && status != ExitStatus.INTERRUPTED.code()
        && status != ExitStatus.JOIN.code()
        && !ExitStatus.isPermanent(status);
  }
}
