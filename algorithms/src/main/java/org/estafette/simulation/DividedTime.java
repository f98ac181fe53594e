package org.estafette.simulation;

import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/** The time of a worker that is divided into parts, each of which a fault can hold up or kill. */
public interface DividedTime extends StepTime {
  /**
   * The end of a round.
   *
   * @param seconds since its beginning
   */
  record End(double at, double seconds) {}

  int parts();

  /**
   * The seconds of a round that begins at that time, as far as they are known.
   *
   * @param slowness of the worker as a whole
   */
  double seconds(long round, TrainOrder order, double begins, double slowness);

  /** Null unless that round is the current one, and a part was slowed down since it was timed. */
  @Nullable End changedEnd(long round);

  /**
   * Slows a part down between two virtual seconds of the run.
   *
   * @param factor infinite if it is frozen
   */
  void slow(int part, double from, double until, double factor);

  /**
   * Notes that a part has died.
   *
   * @param forGood whether the worker's replacement has to do without it
   */
  void kill(int part, boolean forGood);
}
