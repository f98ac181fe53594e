package org.estafette.lab.experiment;

/** A published comparison that can be run again. */
public interface Experiment {
  /** Its name on the command line. */
  String name();

  /** One sentence: what is compared, and what is claimed. */
  String about();

  /**
   * Runs it.
   *
   * @param effort full or quick form, and the seed
   * @param progress receives occasional progress lines
   */
  ExperimentResult run(Effort effort, Progress progress);

  /**
   * How much of an experiment is run.
   *
   * @param quick fewer sizes, seeds and rounds: the same claims in a fraction of the time
   * @param seed the random seed
   */
  record Effort(boolean quick, long seed) {}

  /** Receives progress lines. */
  @FunctionalInterface
  interface Progress {

    /** Reports one line of progress. */
    void line(String line);
  }
}
