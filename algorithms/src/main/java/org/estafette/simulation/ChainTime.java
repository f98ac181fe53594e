package org.estafette.simulation;

import java.util.List;
import org.estafette.algorithm.train.TrainOrder;

/** The time of a worker that is a chain of stages, each of which a fault can hold up or kill. */
public interface ChainTime extends StepTime {
  /**
   * A stage is slow between two virtual seconds of the run.
   *
   * @param factor infinite if it is frozen
   */
  record Slowdown(int stage, double from, double until, double factor) {}

  /** The number of stages. */
  int stages();

  /** The seconds of a round that begins at that time. */
  double seconds(long round, TrainOrder order, double begins, List<Slowdown> slowdowns);

  /** Notes that a fault has killed that stage for good. */
  void lose(int stage);
}
