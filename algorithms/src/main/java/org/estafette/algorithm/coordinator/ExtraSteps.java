package org.estafette.algorithm.coordinator;

import java.util.HashMap;
import java.util.Map;

/**
 * Counts the steps that workers take on data of their own, in a run that must still train on all of
 * the shared samples. Such a round holds shared samples like any other, and returns them at its
 * end.
 *
 * <p>Each worker's own data gets about as many steps as the shared data, spread over the run.
 * Without that limit, a fast worker would repeat its data for as long as a slow one needs for the
 * shared data.
 */
final class ExtraSteps {
  private final int batch;

  /** By slot, the next step in the worker's own data. */
  private final Map<Integer, Long> places = new HashMap<>();

  /**
   * @param batch the samples of a whole step
   */
  ExtraSteps(int batch) {
    this.batch = batch;
  }

  /**
   * The next step in the worker's own data. A worker begins at the run's position, so that it has
   * nothing to catch up on, and repeats nothing after a resume.
   *
   * @param done the run's samples that are in the model
   */
  long next(int slot, long done) {
    return places.computeIfAbsent(slot, _ -> done / batch);
  }

  /** Whether the worker must wait for the shared data to catch up. */
  boolean isAhead(int slot, long done) {
    return next(slot, done) > done / batch;
  }

  void add(int slot, long done, int steps) {
    places.put(slot, next(slot, done) + steps);
  }
}
