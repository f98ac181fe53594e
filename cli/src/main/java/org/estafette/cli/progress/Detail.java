package org.estafette.cli.progress;

/** How much a run tells people. Its metrics and summary.json always have everything. */
public enum Detail {
  /** What a user acts on. */
  USUAL,

  /** Also the methods, and how the updates have fared. */
  VERBOSE;

  public static Detail of(boolean verbose) {
    return verbose ? VERBOSE : USUAL;
  }
}
