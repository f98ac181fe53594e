package org.estafette.algorithm.peer;

/**
 * Consecutive steps of a run by epochs, which one worker without a server is to take as a round.
 *
 * @param number from 1, and never used twice by one coordinator
 * @param shard of n shards, whose step k is step k·n + shard of the data
 * @param start the first step, counted within the shard
 * @param position of that step in the learning-rate schedule
 */
public record DealtRound(long number, int shard, long start, int steps, long position) {
  DealtRound at(long other) {
    return new DealtRound(number, shard, start, steps, other);
  }
}
