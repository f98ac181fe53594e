package org.estafette.lab.experiment;

/** A published comparison that can be run again. */
public interface Experiment {
  /** Its name on the command line. */
  String name();

  /** One sentence: what is compared, and what is claimed. */
  String about();

  ExperimentResult run(Effort effort, Progress progress);

  /**
   * How much of an experiment is run.
   *
   * @param quick fewer sizes, seeds and rounds: the same claims in a fraction of the time
   */
  record Effort(boolean quick, long seed) {}

  @FunctionalInterface
  interface Progress {

    void line(String line);
  }
}
