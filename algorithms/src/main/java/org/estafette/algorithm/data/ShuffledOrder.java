package org.estafette.algorithm.data;

import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;

/** A new random order for every epoch. It is never stored, so it suits data of any size. */
public record ShuffledOrder() implements DataOrder {
  @Override
  public Arrangement arrange(Samples samples, long seed) {
    long count = samples.count();
    return (epoch, position) -> Permutations.at(CounterRandom.key(seed, epoch), count, position);
  }
}
