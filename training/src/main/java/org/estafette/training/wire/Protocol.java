package org.estafette.training.wire;

/** What the nodes of a run must have in common. */
public final class Protocol {
  /**
   * Nodes train together only if they have the same version. Raise it with the first change after a
   * release to anything that they exchange: control messages, updates, served files, the keys and
   * meaning of a run's settings, or the run's folder, which a standby reads.
   */
  public static final byte VERSION = 7;

  private Protocol() {}
}
