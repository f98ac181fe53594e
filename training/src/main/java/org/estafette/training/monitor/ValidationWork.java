package org.estafette.training.monitor;

/**
 * What a run's validations cost, each in the training tokens that take as long.
 *
 * @param first that of the untrained model; 0 if there is none
 * @param each one during the run
 * @param interval training tokens between two of these
 * @param last that of the final model, with its sample
 */
public record ValidationWork(double first, double each, long interval, double last) {
  static final ValidationWork NONE = new ValidationWork(0, 0, 1, 0);

  /**
   * The cost of those that run beside the training of so many tokens. They run one at a time, so
   * together they take no more than a worker does.
   */
  public double during(double tokens, int workers) {
    return Math.min(each * Math.floor(tokens / interval), tokens / Math.max(1, workers));
  }
}
