package org.estafette.algorithm.loss;

import java.util.Arrays;
import org.estafette.memory.Float32Vector;

/**
 * The parameters that a run began with, and the log-probabilities that they give to the answers
 * seen so far. Thread-safe: the trainers of a node share one, because an answer comes to another
 * worker in the next epoch.
 *
 * <p>The table has a fixed size. Once it is full it keeps what it has: every epoch reads all
 * answers, so an entry that replaced another would be replaced before its next use.
 */
final class ReferenceModel {
  /** Answers that a run remembers, in 16 MB. */
  static final int ANSWERS = 1 << 19;

  private final Float32Vector parameters;

  /** A hash table with linear probing, at most half full. A free slot has the value NaN. */
  private final long[] keys;

  private final double[] values;
  private int free;

  /**
   * @param answers the most that are remembered
   */
  ReferenceModel(Float32Vector parameters, int answers) {
    this.parameters = parameters;
    this.keys = new long[2 * answers];
    this.values = new double[2 * answers];
    this.free = answers;
    Arrays.fill(values, Double.NaN);
  }

  /** Must not be changed. */
  Float32Vector parameters() {
    return parameters;
  }

  /** The log-probability of the answer with that hash; NaN if it is not known. */
  synchronized double known(long key) {
    return values[slot(key)];
  }

  /** Keeps the log-probability of the answer with that hash, if there is room. */
  synchronized void remember(long key, double logProbability) {
    int slot = slot(key);
    if (free > 0 && Double.isNaN(values[slot])) {
      keys[slot] = key;
      values[slot] = logProbability;
      free--;
    }
  }

  private int slot(long key) {
    int slot = Math.floorMod(key, keys.length);
    while (keys[slot] != key && !Double.isNaN(values[slot])) {
      slot = (slot + 1) % keys.length;
    }
    return slot;
  }
}
