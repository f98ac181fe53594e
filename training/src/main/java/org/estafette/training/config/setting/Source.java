package org.estafette.training.config.setting;

/** Where the value of a setting comes from. */
public enum Source {
  DEFAULT,

  /** A rule, or something that was found in the model's files, the data or the machine. */
  RULE,

  /** The user's configuration file. */
  FILE,

  /** {@code --set}, or its equivalent in a program or an HTTP request. */
  SET,

  /** An option with a name of its own, such as {@code --lr}. */
  OPTION,

  /** The folder of a run that has begun. */
  BEGUN_RUN,

  /** The coordinator of the run that this node has joined. */
  COORDINATOR;

  /** Whether this is the command line, or the program that stands in for it. */
  public boolean isTyped() {
    return this == SET || this == OPTION;
  }

  /** Whether this is the user of this process. */
  public boolean isUser() {
    return isTyped() || this == FILE;
  }
}
