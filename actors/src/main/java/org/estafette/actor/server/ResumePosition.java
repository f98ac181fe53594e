package org.estafette.actor.server;

/**
 * The position that a run had reached before it was resumed, according to its metrics; this is
 * later than its last checkpoint. Planned faults up to there are not injected again.
 *
 * @param seconds of the run
 * @param version of the model
 */
public record ResumePosition(double seconds, long version) {
  public static final ResumePosition START = new ResumePosition(0, 0);

  public ResumePosition max(double otherSeconds, long otherVersion) {
    return new ResumePosition(Math.max(seconds, otherSeconds), Math.max(version, otherVersion));
  }
}
