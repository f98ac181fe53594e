package org.estafette.algorithm.ledger;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each shared sample once, and again if it is returned. With n shards, step k of shard s is
 * step k·n + s of the data.
 */
public final class SampleLedger {
  /**
   * The complete state of a ledger with one shard.
   *
   * @param fresh the first sample that was never handed out
   * @param returned the samples that came back, and wait to be handed out again
   * @param places by slot, each worker's next sample
   */
  public record State(long fresh, List<Range> returned, Map<Integer, Long> places) {}

  private final int batch;
  private final List<SampleQueue> queues;
  private final List<Dealing> dealings;

  /**
   * @param choice selects the policy of assignment
   * @param shards the number of shards, if samples are assigned in order
   * @param batch the samples of a whole step
   */
  public SampleLedger(ShardChoice choice, int shards, int batch) {
    this.batch = batch;
    this.queues =
        Stream.generate(() -> new SampleQueue(batch))
            .limit(choice instanceof ShardChoice.Shared ? shards : 1)
            .toList();
    this.dealings = queues.stream().map(queue -> dealing(choice, queue, batch)).toList();
  }

  private static Dealing dealing(ShardChoice choice, SampleQueue queue, int batch) {
    if (choice instanceof ShardChoice.InStretches passes) {
      return new Stretches(queue, batch, passes);
    }
    return choice.equals(LoopLedger.CHOICE) ? new LoopSamples(queue) : queue;
  }

  public int shards() {
    return queues.size();
  }

  /** The samples of a whole step. */
  public int batch() {
    return batch;
  }

  /** Whether a sample's place in the data is also its place in the run. */
  public boolean inOrder() {
    return dealings.getFirst() instanceof SampleQueue;
  }

  /** Whether the samples never run out, so that the budget only counts them. */
  public boolean endless() {
    return dealings.getFirst().endless();
  }

  /** The shard's earliest sample that nobody has. */
  public long next(int shard) {
    return queues.get(shard).next();
  }

  /** The shard's first sample that was never handed out. */
  public long fresh(int shard) {
    return queues.get(shard).fresh();
  }

  /** The number of the shard's samples that are left for that choice. */
  public long left(int shard, Choice choice) {
    return dealings.get(shard).left(inShard(shard, choice));
  }

  /** The shard with the earliest sample for that choice; −1 if there is none. */
  public int earliest(Choice choice) {
    int first = -1;
    for (int shard = 0; shard < shards(); shard++) {
      if ((first < 0 || next(shard) / batch < next(first) / batch) && left(shard, choice) > 0) {
        first = shard;
      }
    }
    return first;
  }

  /** Takes consecutive samples for that work, or for less; null if the shard has none left. */
  public @Nullable Samples take(int worker, int shard, Work work, Choice choice) {
    return dealings.get(shard).take(worker, work, inShard(shard, choice));
  }

  /**
   * Takes samples back.
   *
   * @param spoiled whether they must stay apart from the fresh ones, which any worker can get
   */
  public void giveBack(int shard, Samples samples, boolean spoiled) {
    queues.get(shard).giveBack(samples, spoiled);
  }

  /**
   * Reopens the shard's earliest unfinished batch as a whole, because no worker can train on the
   * parts that are left of it.
   *
   * @return the number of samples that will thus be trained twice
   */
  public long completeBatch(int shard) {
    return queues.get(shard).completeBatch();
  }

  /**
   * Begins that loop, if the workers are users' scripts.
   *
   * @return the number of samples that earlier loops have left over, which nobody gets any more
   */
  public long open(Loop loop) {
    return dealings.getFirst() instanceof LoopSamples loops ? loops.open(loop) : 0;
  }

  /** The present loop of the scripts. */
  public Loop loop() {
    return dealings.getFirst() instanceof LoopSamples loops ? loops.loop() : Loop.UNKNOWN;
  }

  /**
   * The samples of the data that are not done, although a later one is.
   *
   * @param undone by shard, the samples that were taken but do not count
   */
  public List<Range> missing(IntFunction<List<Samples>> undone) {
    long end = Math.ceilDiv(queues.stream().mapToLong(SampleQueue::fresh).max().orElse(0), batch);
    SampleQueue all = new SampleQueue(batch);
    all.restore(end * shards() * batch);
    for (int shard = 0; shard < shards(); shard++) {
      List<Range> gaps = new ArrayList<>(queues.get(shard).returned());
      gaps.add(new Range(fresh(shard), end * batch));
      undone.apply(shard).forEach(samples -> gaps.add(samples.range()));
      for (Range part : gaps.stream().flatMap(this::steps).toList()) {
        all.giveBack(moved(part, part.from() / batch * shards() + shard), false);
      }
    }
    return all.returned();
  }

  /**
   * Resets the ledger to {@code count} samples that are done or held, with these gaps among them.
   */
  public void restore(long count, List<Range> missing) {
    long handedOut = count + missing.stream().mapToLong(Range::count).sum();
    long end = Math.ceilDiv(handedOut, batch);
    for (int shard = 0; shard < shards(); shard++) {
      queues.get(shard).restore(within(shard, end) * batch);
    }
    List<Range> gaps = new ArrayList<>(missing);
    gaps.add(new Range(handedOut, end * batch));
    for (Range part : gaps.stream().flatMap(this::steps).toList()) {
      long step = part.from() / batch;
      queues.get((int) (step % shards())).giveBack(moved(part, step / shards()), false);
    }
  }

  /** The state of a ledger with one shard. */
  public State state() {
    return new State(fresh(0), queues.getFirst().returned(), dealings.getFirst().places());
  }

  /** Goes on exactly as the ledger with that state would. */
  public void restoreExactly(State saved) {
    queues.getFirst().restore(saved.fresh());
    saved.returned().forEach(range -> queues.getFirst().giveBack(range, true));
    dealings.getFirst().restore(saved.places());
  }

  private Choice inShard(int shard, Choice choice) {
    return shards() == 1 ? choice : choice.upTo(within(shard, choice.end() / batch) * batch);
  }

  /** How many of the data's first steps are in the shard. */
  private long within(int shard, long steps) {
    return Math.ceilDiv(steps - shard, shards());
  }

  /** Cuts a range at each step, because consecutive steps belong to different shards. */
  private Stream<Range> steps(Range range) {
    if (shards() == 1) {
      return Stream.of(range);
    }
    return LongStream.range(range.from() / batch, Math.ceilDiv(range.to(), batch))
        .mapToObj(step ->
            new Range(
                Math.max(range.from(), step * batch), Math.min(range.to(), (step + 1) * batch)));
  }

  /** Shifts a range so that it begins in that step. */
  private Range moved(Range range, long step) {
    long shift = (step - range.from() / batch) * batch;
    return new Range(range.from() + shift, range.to() + shift);
  }
}
