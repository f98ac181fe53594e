package org.estafette.algorithm.ledger;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * Hands out each sample of a sequence once. Samples that come back, because their round was lost,
 * refused or cut short, are handed out again before any new ones.
 */
final class SampleQueue implements Dealing {
  /** The most returned ranges that may be passed over as too small for a worker's step. */
  private static final int MOST_LEFT_OVER = 16;

  private final int batch;

  /** Maps the first sample of each returned range to its end. */
  private final TreeMap<Long, Long> returned = new TreeMap<>();

  /** The first sample that was never handed out. */
  private long fresh;

  /**
   * @param batch the samples of a whole step
   */
  SampleQueue(int batch) {
    this.batch = batch;
  }

  /** The earliest sample that nobody has. */
  long next() {
    return returned.isEmpty() ? fresh : returned.firstKey();
  }

  /** The first sample that was never handed out. */
  long fresh() {
    return fresh;
  }

  /** The samples that came back, and wait to be handed out again. */
  List<Range> returned() {
    return returned.entrySet().stream().map(e -> new Range(e.getKey(), e.getValue())).toList();
  }

  @Override
  public long left(Choice choice) {
    long left = usable(fresh, choice.end(), choice).count();
    if (!choice.onlyFresh()) {
      for (Map.Entry<Long, Long> e : returned.entrySet()) {
        left += usable(e.getKey(), e.getValue(), choice).count();
      }
    }
    return left;
  }

  @Override
  public @Nullable Samples take(int worker, Work work, Choice choice) {
    return take(work, choice);
  }

  /**
   * Takes the earliest consecutive samples for that work, or for less; null if there are none. A
   * returned range that is smaller than one step is passed over, or the worker would idle.
   */
  @Nullable Samples take(Work work, Choice choice) {
    Range range = usable(fresh, choice.end(), choice);
    if (!choice.onlyFresh()) {
      long wanted = work.samplesOfStep(batch);
      long least = range.count() >= wanted && returned.size() <= MOST_LEFT_OVER ? wanted : 1;
      for (Map.Entry<Long, Long> e : returned.entrySet()) {
        Range back = usable(e.getKey(), e.getValue(), choice);
        if (back.count() >= least) {
          range = back;
          break;
        }
      }
    }
    return range.count() == 0 ? null : take(work, range);
  }

  /** Takes the first samples of a range that nobody has. */
  Samples take(Work work, Range range) {
    int ofStep = (int) Math.min(work.samplesOfStep(batch), range.count());
    Samples taken =
        new Samples(range.from(), (int) Math.min(work.steps(), range.count() / ofStep), ofStep);
    remove(taken.first(), taken.first() + taken.count());
    return taken;
  }

  private Range usable(long from, long to, Choice choice) {
    return new Range(from, Math.min(to, choice.end())).inUnitsOf(choice.wholeBatches() ? batch : 1);
  }

  /** The samples must lie in one range that came back, or be fresh. */
  private void remove(long from, long to) {
    if (from >= fresh) {
      long skipped = fresh;
      fresh = to;
      giveBack(new Range(skipped, from), false);
      return;
    }
    Map.Entry<Long, Long> around = Objects.requireNonNull(returned.floorEntry(from));
    Range range = new Range(around.getKey(), around.getValue());
    returned.remove(range.from());
    giveBack(new Range(range.from(), from), true);
    giveBack(new Range(to, range.to()), false);
  }

  /** See {@link SampleLedger#completeBatch}. No worker may have the rest of that batch. */
  long completeBatch() {
    long from = next() / batch * batch;
    Choice parts = new Choice(from + batch, false, false);
    long again = batch - left(parts);
    while (left(parts) > 0) {
      take(Work.whole(1), parts);
    }
    giveBack(new Range(from, from + batch), false);
    return again;
  }

  /** Takes back the samples of a round; see {@link #giveBack(Range, boolean)}. */
  void giveBack(Samples samples, boolean apart) {
    giveBack(samples.range(), apart);
  }

  /**
   * Takes samples back, and joins them with their neighbours, so that rounds stay long.
   *
   * @param apart whether they must stay apart from the fresh samples, which were never handed out
   */
  void giveBack(Range range, boolean apart) {
    if (range.count() == 0) {
      return;
    }
    long from = range.from();
    Map.Entry<Long, Long> before = returned.lowerEntry(from);
    if (before != null && before.getValue() == from) {
      from = before.getKey();
      returned.remove(from);
    }
    long to = Objects.requireNonNullElse(returned.remove(range.to()), range.to());
    if (to == fresh && !apart) {
      fresh = from;
    } else {
      returned.put(from, to);
    }
  }

  /** Drops the unassigned samples before {@code sample}, and returns their number. */
  long skipTo(long sample) {
    long skipped = Math.max(0, sample - fresh);
    fresh += skipped;
    while (!returned.isEmpty() && returned.firstKey() < sample) {
      Map.Entry<Long, Long> first = returned.pollFirstEntry();
      skipped += Math.min(sample, first.getValue()) - first.getKey();
      if (first.getValue() > sample) {
        returned.put(sample, first.getValue());
      }
    }
    return skipped;
  }

  /** Resets the queue to one whose first {@code handedOut} samples are assigned. */
  void restore(long handedOut) {
    returned.clear();
    fresh = handedOut;
  }
}
