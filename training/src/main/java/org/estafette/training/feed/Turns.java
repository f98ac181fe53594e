package org.estafette.training.feed;

import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.Permutations;

/** Which steps of one shard a worker takes if there is no server to hand them out. */
@FunctionalInterface
interface Turns {
  /** The step of the shard that is a worker's step with that number. */
  long step(int worker, long number);

  /** Worker w of n takes the steps w, w + n, w + 2n and so on. */
  static Turns inOrder(int workers) {
    return (worker, number) -> number * workers + worker;
  }

  /**
   * For a run that is shorter than a pass. A fast worker that has used up its turns of the pass
   * takes those of the others, in a random order of its own. They have seen only a part of these,
   * whereas in the next pass it would meet its own samples again.
   *
   * @param steps of one pass
   */
  static Turns withinPass(int workers, long steps) {
    long each = Math.max(1, steps / workers);
    return (worker, number) -> {
      long visit = number / each;
      long key = CounterRandom.key(workers, worker);
      long shift =
          Permutations.at(key, workers, visit % workers) - Permutations.at(key, workers, 0);
      long turn = visit / workers * each + number % each;
      return turn * workers + Math.floorMod(worker + shift, workers);
    };
  }
}
