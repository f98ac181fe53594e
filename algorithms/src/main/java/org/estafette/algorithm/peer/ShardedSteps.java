package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Loop;
import org.estafette.algorithm.scheduler.LoopSamples;
import org.estafette.algorithm.scheduler.SampleQueue;
import org.estafette.algorithm.scheduler.SampleQueue.Range;
import org.estafette.algorithm.scheduler.Samples;
import org.estafette.algorithm.scheduler.Stretches;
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
  private final @Nullable Stretches stretches;
  private final @Nullable LoopSamples ofScripts;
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
    this.stretches = null;
    this.ofScripts = null;
  }

  /** One shard, of which each worker takes {@link Stretches}. */
  ShardedSteps(int batch, long budget, ShardChoice.InStretches choice) {
    this.shards = List.of(new SampleQueue(batch));
    this.batch = batch;
    this.budget = budget;
    this.stretches = new Stretches(shards.getFirst(), batch, choice);
    this.ofScripts = null;
  }

  /** One shard, through which users' scripts go in loops. */
  ShardedSteps(long budget) {
    this.shards = List.of(new SampleQueue(Loop.UNITS));
    this.batch = Loop.UNITS;
    this.budget = budget;
    this.stretches = null;
    this.ofScripts = new LoopSamples(shards.getFirst());
  }

  /** See {@link LoopSamples#open}. */
  long open(Loop loop) {
    long skipped = ofScripts == null ? 0 : ofScripts.open(loop);
    taken += skipped;
    return skipped;
  }

  /** The present loop of the scripts. */
  Loop loop() {
    return ofScripts == null ? Loop.UNKNOWN : ofScripts.loop();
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
    return Math.max(0, Math.min(budget, loop().end()) - taken());
  }

  private SampleQueue.Choice choice(int shard, boolean divides) {
    return ofScripts != null
        ? ofScripts.choice(!divides, false)
        : new SampleQueue.Choice(within(shard, budget) * batch, !divides, false);
  }

  /** The shard with the earliest sample that such a worker can take; −1 if there is none. */
  int earliest(boolean divides) {
    if (stretches != null) {
      return left() > 0 ? 0 : -1;
    }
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
  @Nullable DealtRound take(int slot, int shard, Work work, boolean divides) {
    if (shard < 0 || left() == 0) {
      return null;
    }
    Work most = work.withSteps((int) Math.min(work.steps(), left() / work.share()));
    Samples samples =
        stretches != null
            ? stretches.take(slot, most, !divides)
            : ofScripts != null
                ? ofScripts.take(slot, most, choice(shard, divides))
                : shards.get(shard).take(most, choice(shard, divides));
    if (samples == null) {
      return null;
    }
    taken += samples.count();
    return new DealtRound(
        ++rounds,
        shard,
        samples.step(batch),
        samples.steps(),
        stretches == null && ofScripts == null
            ? samples.first() / batch * shards()
            : (taken - samples.count()) / batch,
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
        for (Range part : steps(gap)) {
          all.giveBack(moved(part, part.from() / batch * shards() + shard), false);
        }
      }
    }
    return all.returned().stream().map(range -> OpenSamples.of(range, batch)).toList();
  }

  /** A range, cut where the next step belongs to another shard. */
  private List<Range> steps(Range range) {
    if (shards() == 1) {
      return List.of(range);
    }
    return LongStream.range(range.from() / batch, Math.ceilDiv(range.to(), batch))
        .mapToObj(step ->
            new Range(
                Math.max(range.from(), step * batch), Math.min(range.to(), (step + 1) * batch)))
        .toList();
  }

  /** A range, if its first step had that number. */
  private Range moved(Range range, long step) {
    long shift = (step - range.from() / batch) * batch;
    return new Range(range.from() + shift, range.to() + shift);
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
      for (Range part : steps(gap)) {
        long step = part.from() / batch;
        shards.get((int) (step % shards())).giveBack(moved(part, step / shards()), false);
      }
    }
  }
}
