package org.estafette.algorithm.coordinator;

import java.util.HashMap;
import java.util.Map;

/**
 * The steps that workers take on data of their own, in a run that must still take each of its own
 * samples. Such a round holds samples like any other, and gives them back at its end.
 *
 * <p>Each worker's data gets about as many steps as the run's, spread over the run. Without that
 * limit, a fast worker would repeat its data for as long as a slow one needs for the run's.
 */
final class ExtraSteps {
  private final int batch;

  /** By slot, the step of its data at which a worker goes on. */
  private final Map<Integer, Long> places = new HashMap<>();

  /**
   * @param batch the samples of a whole step
   */
  ExtraSteps(int batch) {
    this.batch = batch;
  }

  /**
   * The step of its data at which the worker goes on. It begins where the run is, so that it has
   * nothing to catch up on, and repeats nothing after a resume.
   *
   * @param done the run's samples that are in the model
   */
  long next(int slot, long done) {
    return places.computeIfAbsent(slot, _ -> done / batch);
  }

  /** Whether the worker must wait for the run's data to catch up. */
  boolean isAhead(int slot, long done) {
    return next(slot, done) > done / batch;
  }

  /** Counts a round of the worker. */
  void add(int slot, long done, int steps) {
    places.put(slot, next(slot, done) + steps);
  }
}
