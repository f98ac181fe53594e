package org.estafette.cli.process;

/** Exit statuses of the process; docs/exit-statuses.md says what to do for each. */
public enum ExitStatus {
  OK(0),
  /** An unexpected error in Estafette or in a user's class. */
  UNEXPECTED(1),
  /** The command line or the configuration is wrong. */
  USAGE(2),
  /** Data could not be read. */
  DATA(3),
  /** A checkpoint is corrupt or belongs to another model. */
  CHECKPOINT(4),
  /** A port is in use, or an address does not belong to this machine. */
  PORT(5),
  /** /dev/shm is too small, or the tensor channel could not be opened. */
  CHANNEL(6),
  /** The run ended without finishing. */
  RUN(7),
  /** The cluster could not be joined, or this node was downed. */
  JOIN(8),
  /** The management of the cluster does not answer, or cannot be trusted. */
  UNREACHABLE(9),
  /** The cluster refused the request: wrong password, writes are off, or not possible now. */
  REFUSED(10),
  /** Ctrl+C: the run wrote a checkpoint and ended. */
  INTERRUPTED(130);

  private final int code;

  ExitStatus(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /**
   * Whether the replacement of a process that ended with this status would fail in the same way.
   */
  public static boolean isPermanent(int status) {
    return status == USAGE.code
        || status == DATA.code
        || status == CHECKPOINT.code
        || status == PORT.code;
  }
}
