package org.estafette.algorithm.peer;

import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.scheduler.Work;

/**
 * Consecutive samples of the shared data, which one worker without a server is to take as a round.
 *
 * @param number from 1, and never used twice by one coordinator
 * @param shard of n shards, whose step k is step k·n + shard of the data
 * @param start the number of the first step, counted within the shard
 * @param position of that step in the learning-rate schedule
 * @param share of a batch that each step has
 */
public record AssignedRound(
    long number, int shard, long start, int steps, long position, double share) {

  Samples samples(int batch) {
    return Samples.of(start, new Work(steps, share), batch);
  }

  AssignedRound from(long step) {
    return new AssignedRound(number, shard, step, steps, position, share);
  }

  AssignedRound at(long other) {
    return new AssignedRound(number, shard, start, steps, other, share);
  }
}
