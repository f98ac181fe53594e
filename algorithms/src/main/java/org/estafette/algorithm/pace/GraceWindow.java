package org.estafette.algorithm.pace;

import org.estafette.notice.Require;

/**
 * The grace period (arXiv 2401.09135, Algorithm 2): the first arrival opens a window; pushes that
 * arrive within it are applied in order, and their senders all continue from the same parameters.
 *
 * @param seconds τ_grace; 0 answers every worker at once
 * @param share duration as a share of the longest round among the arrivals; 0 to use {@code
 *     seconds}
 * @param slack duration as a share of the spare time instead, see {@link #ofSlack}; 0 if unused
 * @param predictive false: the window always runs to its end. True: it closes as soon as no busy
 *     worker is expected within it, judged from measured speeds; with exact speeds this is the
 *     published simulator's clairvoyant window
 * @param quorum K, the arrivals that open the window; it closes early when all workers have
 *     arrived. With 0 the first arrival opens it and it does not close early
 * @param together every n-th group of K waits for all workers; 0 for never
 */
public record GraceWindow(
    double seconds, double share, double slack, boolean predictive, int quorum, int together) {
  public static final GraceWindow NONE = new GraceWindow(0, false);

  /** A window of fixed length. */
  public GraceWindow(double seconds, boolean predictive) {
    this(seconds, 0, 0, predictive, 0, 0);
  }

  /**
   * A window that opens with the K-th arrival. With length 0, it groups the first K (ACPD, arXiv
   * 1910.04235); a longer one adds those that arrive soon after (Decoupled DiLoCo, arXiv
   * 2604.21428).
   */
  public GraceWindow after(int arrivals, int groupsTogether) {
    return new GraceWindow(seconds, share, slack, predictive, arrivals, groupsTogether);
  }

  /** A window that lasts at most this share of a round, and ends once no push is expected. */
  public static GraceWindow ofRound(double share) {
    return new GraceWindow(0, share, 0, true, 0, 0);
  }

  /**
   * The window of Decoupled DiLoCo, which never stalls a worker: this share of the time that
   * overlapped steps leave after quorum and exchange, and at most a step.
   */
  public static GraceWindow ofSlack(double share) {
    return new GraceWindow(0, 0, share, false, 0, 0);
  }

  public GraceWindow {
    Require.argument(seconds >= 0, "grace seconds=%s (expected >= 0)", seconds);
    Require.argument(
        quorum >= 0 && together >= 0 && (together <= 0 || quorum != 0),
        "grace quorum=%s, together=%s (expected >= 0; groups need a quorum)",
        quorum,
        together);
  }

  /** Whether answers are ever delayed. */
  public boolean open() {
    return seconds > 0 || share > 0 || slack > 0 || quorum > 0;
  }

  /**
   * Whether a group that began after {@code before} pushes must wait for all workers.
   *
   * @param now pushes so far
   */
  public boolean waitsForAll(long before, long now) {
    long pushes = (long) together * quorum;
    return pushes > 0 && before / pushes != now / pushes;
  }

  /**
   * How long the window lasts.
   *
   * @param round seconds of the longest round among the arrivals
   */
  public double seconds(double round) {
    return share > 0 ? share * round : seconds;
  }

  /**
   * How long a window {@link #ofSlack} lasts for a worker.
   *
   * @param overlapped steps that it can take before it needs the answer
   * @param step seconds of each
   * @param used seconds that quorum and exchange take
   */
  public double slackSeconds(int overlapped, double step, double used) {
    return Math.min(slack * Math.max(overlapped * step - used, 0), step);
  }
}
