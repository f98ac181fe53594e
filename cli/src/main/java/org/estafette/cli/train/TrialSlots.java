package org.estafette.cli.train;

/** Decides how many trials of a sweep run at a time, from what the first ones need. */
final class TrialSlots {
  /** A trial may still grow, and other programs need memory too. */
  private static final double HEADROOM = 1.5;

  private final int cores;
  private final long memory;
  private long peak = 1;

  /** How many the processors allow; 0 until a trial has shown what it needs. */
  private int most;

  /** {@code memory} is the bytes that are available before the first trial. */
  TrialSlots(int cores, long memory) {
    this.cores = cores;
    this.memory = memory;
  }

  boolean known() {
    return most > 0;
  }

  /** Notes the threads of a trial that has trained for a while; 0 if it names none. */
  void needs(int threads, boolean gpu) {
    most = gpu ? 1 : Math.max(1, cores / Math.max(1, threads));
  }

  /** Notes the memory of a trial. */
  void holds(long bytes) {
    peak = Math.max(peak, bytes);
  }

  int width() {
    return Math.clamp((long) (memory / HEADROOM / peak), 1, Math.max(1, most));
  }

  String describe() {
    return width()
        + (width() == 1 ? " trial" : " trials")
        + (width() < most
            ? ", as memory allows"
            : width() < cores ? ", as its threads or the GPU allow" : "");
  }

  /** The cores of a trial that begins while this many, with itself, have not ended. */
  int coresOfOne(int open) {
    return cores / Math.clamp(open, 1, width());
  }
}
