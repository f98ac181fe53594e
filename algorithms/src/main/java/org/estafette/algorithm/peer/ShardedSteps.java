package org.estafette.algorithm.peer;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.server.OpenSteps;
import org.estafette.algorithm.server.StepQueue;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a run by epochs that nobody has taken, in n shards: step k of shard s is step k·n +
 * s of the data. They are saved as a server's are, so a run can resume with other workers.
 */
final class ShardedSteps {
  private final List<StepQueue> shards;
  private long budget;
  private long taken;
  private long rounds;

  ShardedSteps(int shards, long budget) {
    this.shards = Stream.generate(StepQueue::new).limit(shards).toList();
    this.budget = budget;
  }

  int shards() {
    return shards.size();
  }

  void budget(long steps) {
    budget = steps;
  }

  long taken() {
    return taken;
  }

  long left() {
    return Math.max(0, budget - taken);
  }

  /** The shard with the earliest step that is left. */
  int earliest() {
    int first = 0;
    for (int shard = 1; shard < shards(); shard++) {
      first = shards.get(shard).next() < shards.get(first).next() ? shard : first;
    }
    return first;
  }

  /** Up to that many consecutive steps; null if the shard has none left. */
  @Nullable DealtRound take(int shard, int wanted) {
    StepQueue queue = shards.get(shard);
    long start = queue.next();
    long most = Math.min(wanted, Math.min(left(), within(shard, budget) - start));
    if (most <= 0) {
      return null;
    }
    int steps = queue.take(start, (int) most);
    taken += steps;
    return new DealtRound(++rounds, shard, start, steps, start * shards());
  }

  /** Takes back a round, except for its first {@code done} steps. */
  void giveBack(DealtRound round, int done) {
    shards.get(round.shard()).giveBack(round.start() + done, round.steps() - done, false);
    taken -= round.steps() - done;
  }

  /** How many of the data's first steps are in the shard. */
  private long within(int shard, long steps) {
    return Math.ceilDiv(steps - shard, shards());
  }

  /**
   * The steps of the data that are not done, although a later one is.
   *
   * @param undone rounds that were taken, but do not count
   */
  List<OpenSteps> open(List<DealtRound> undone) {
    ShardedSteps copy = new ShardedSteps(shards(), budget);
    for (int shard = 0; shard < shards(); shard++) {
      StepQueue queue = copy.shards.get(shard);
      queue.restore(shards.get(shard).nextFresh());
      shards.get(shard).returned().forEach(r -> queue.giveBack(r.start(), r.steps(), false));
    }
    undone.forEach(round -> copy.giveBack(round, 0));
    return copy.open();
  }

  private List<OpenSteps> open() {
    long end = 0;
    for (int shard = 0; shard < shards(); shard++) {
      end = Math.max(end, (shards.get(shard).nextFresh() - 1) * shards() + shard + 1);
    }
    StepQueue all = new StepQueue();
    all.restore(end);
    for (int shard = 0; shard < shards(); shard++) {
      for (OpenSteps r : shards.get(shard).returned()) {
        addTo(all, shard, r.start(), r.start() + r.steps());
      }
      addTo(all, shard, shards.get(shard).nextFresh(), within(shard, end));
    }
    return all.returned();
  }

  private void addTo(StepQueue all, int shard, long from, long to) {
    for (long step = from; step < to; step++) {
      all.giveBack(step * shards() + shard, 1, false);
    }
  }

  /** Begins anew after that many steps, among which the {@code open} ones are missing. */
  void restore(long done, List<OpenSteps> open) {
    taken = done;
    long end = done + open.stream().mapToLong(OpenSteps::steps).sum();
    for (int shard = 0; shard < shards(); shard++) {
      shards.get(shard).restore(within(shard, end));
    }
    for (OpenSteps gap : open) {
      for (long step = gap.start(); step < gap.start() + gap.steps(); step++) {
        shards.get((int) (step % shards())).giveBack(step / shards(), 1, false);
      }
    }
  }
}
