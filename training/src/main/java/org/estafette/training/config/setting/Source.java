package org.estafette.training.config.setting;

/**
 * Who has given a setting its value. Where the user wrote it makes no difference, so only the
 * value's origin tells that, for {@code --explain} and for messages.
 */
public enum Source {
  DEFAULT,

  /** A rule, or something that was found in the model's files, the data or the machine. */
  RULE,

  /** The user of this process: in a file, an option, {@code --set}, a program or a request. */
  USER,

  /** The saved settings of a run that has begun, or a copy of them. */
  BEGUN_RUN,

  /** The coordinator of the run that this node has joined. */
  COORDINATOR
}
