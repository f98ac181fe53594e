package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.scheduler.SampleQueue;
import org.estafette.algorithm.scheduler.SampleQueue.Range;
import org.estafette.algorithm.scheduler.Samples;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.OpenSamples;
import org.estafette.algorithm.server.OpenSteps;
import org.jspecify.annotations.Nullable;

/**
 * The samples that no worker has taken, in n shards: step k of shard s is step k·n + s of the data.
 * They are saved as a server's are, so a run can resume with other workers.
 */
final class ShardedSteps {
  private final List<SampleQueue> shards;
  private final int batch;
  private long budget;
  private long taken;
  private long rounds;

  /**
   * @param budget the whole batches of the run
   */
  ShardedSteps(int shards, int batch, long budget) {
    this.shards = Stream.generate(() -> new SampleQueue(batch)).limit(shards).toList();
    this.batch = batch;
    this.budget = budget;
  }

  int shards() {
    return shards.size();
  }

  int batch() {
    return batch;
  }

  void budget(long batches) {
    budget = batches;
  }

  /** The whole batches that have been taken. */
  long taken() {
    return taken / batch;
  }

  /** The batches that are left, of which the last may be a part. */
  long left() {
    return Math.max(0, budget - taken());
  }

  private SampleQueue.Choice choice(int shard, boolean divides) {
    return new SampleQueue.Choice(within(shard, budget) * batch, !divides, false);
  }

  /** The shard with the earliest sample that such a worker can take; −1 if there is none. */
  int earliest(boolean divides) {
    int first = -1;
    for (int shard = 0; shard < shards(); shard++) {
      SampleQueue queue = shards.get(shard);
      if ((first < 0 || queue.next() / batch < shards.get(first).next() / batch)
          && queue.left(choice(shard, divides)) > 0) {
        first = shard;
      }
    }
    return first;
  }

  /** Consecutive samples for that work, or for less; null if the shard has none left. */
  @Nullable DealtRound take(int shard, Work work, boolean divides) {
    if (shard < 0 || left() == 0) {
      return null;
    }
    Work most = work.withSteps((int) Math.min(work.steps(), left() / work.share()));
    Samples samples = shards.get(shard).take(most, choice(shard, divides));
    if (samples == null) {
      return null;
    }
    taken += samples.count();
    return new DealtRound(
        ++rounds,
        shard,
        samples.step(batch),
        samples.steps(),
        samples.first() / batch * shards(),
        samples.work(batch).share());
  }

  /** See {@link SampleQueue#completeBatch}. */
  long completeBatch() {
    int shard = earliest(true);
    long again = shard < 0 ? 0 : shards.get(shard).completeBatch();
    taken -= again;
    return again;
  }

  /** Takes back a round, except for its first {@code done} steps. */
  void giveBack(DealtRound round, int done) {
    Samples rest = round.samples(batch).after(done);
    shards.get(round.shard()).giveBack(rest, false);
    taken -= rest.count();
  }

  /** How many of the data's first steps are in the shard. */
  private long within(int shard, long steps) {
    return Math.ceilDiv(steps - shard, shards());
  }

  /**
   * The samples of the data that are not done, although a later one is.
   *
   * @param undone rounds that were taken, but do not count
   */
  List<OpenSteps> open(List<DealtRound> undone) {
    long end = Math.ceilDiv(shards.stream().mapToLong(SampleQueue::fresh).max().orElse(0), batch);
    SampleQueue all = new SampleQueue(batch);
    all.restore(end * shards() * batch);
    for (int shard = 0; shard < shards(); shard++) {
      List<Range> gaps = new ArrayList<>(shards.get(shard).returned());
      gaps.add(new Range(shards.get(shard).fresh(), end * batch));
      for (DealtRound round : undone) {
        if (round.shard() == shard) {
          Samples samples = round.samples(batch);
          gaps.add(new Range(samples.first(), samples.first() + samples.count()));
        }
      }
      for (Range gap : gaps) {
        for (long step = gap.from() / batch; step * batch < gap.to(); step++) {
          all.giveBack(moved(gap, step, step * shards() + shard), false);
        }
      }
    }
    return all.returned().stream().map(range -> OpenSamples.of(range, batch)).toList();
  }

  /** The samples of a range that lie in one step, if that step had another number. */
  private Range moved(Range range, long step, long to) {
    long shift = (to - step) * batch;
    return new Range(
        Math.max(range.from(), step * batch) + shift,
        Math.min(range.to(), (step + 1) * batch) + shift);
  }

  /** Begins anew after that many samples, among which the {@code open} ones are missing. */
  void restore(long done, List<OpenSteps> open) {
    taken = done;
    long handedOut = done + OpenSamples.count(open, batch);
    long end = Math.ceilDiv(handedOut, batch);
    for (int shard = 0; shard < shards(); shard++) {
      shards.get(shard).restore(within(shard, end) * batch);
    }
    List<Range> gaps = new ArrayList<>();
    open.forEach(steps -> gaps.add(OpenSamples.range(steps, batch)));
    gaps.add(new Range(handedOut, end * batch));
    for (Range gap : gaps) {
      for (long step = gap.from() / batch; step * batch < gap.to(); step++) {
        shards.get((int) (step % shards())).giveBack(moved(gap, step, step / shards()), false);
      }
    }
  }
}
