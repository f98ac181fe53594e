package org.estafette.algorithm.search;

import org.estafette.algorithm.random.CounterRandom;

/**
 * Random search (Bergstra and Bengio 2012). A value depends on the seed, the setting's name and the
 * trial's number alone. A search can therefore stop and go on anywhere, a longer one begins with
 * the trials of a shorter one, and a further setting leaves the others' values as they are.
 */
public record RandomSearch(long seed) {
  public double value(long trial, String setting, Prior prior) {
    long key = CounterRandom.key(seed, CounterRandom.key(setting));
    return prior.at(CounterRandom.uniform(key, trial));
  }
}
