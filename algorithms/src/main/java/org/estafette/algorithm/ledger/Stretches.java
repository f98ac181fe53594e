package org.estafette.algorithm.ledger;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the samples of a {@link SampleQueue} so that each worker goes through a long stretch of
 * them, and needs only that part of the data. A whole pass is open at once. A worker without a
 * stretch takes an unoccupied one, or else the second half of the longest.
 *
 * <p>Which samples a run takes therefore depends on its workers, but it takes none twice before all
 * of a pass have been handed out.
 */
final class Stretches implements Dealing {
  /** A checkpoint counts the steps of a stretch with an int. */
  private static final long MOST_STEPS = 1 << 30;

  /** A worker goes back for samples that lie up to so many of its rounds behind it. */
  private static final int NEAR_ROUNDS = 4;

  private final SampleQueue queue;
  private final int batch;
  private final long pass;

  /** The samples that the passes cover. */
  private final Range all;

  /** The boundaries between passes that do not follow from the length of a pass. */
  private final TreeSet<Long> ends = new TreeSet<>();

  /** The samples at which a reader can begin without passing over other data. */
  private final TreeSet<Long> entries = new TreeSet<>();

  /** By worker, the sample after its latest round. */
  private final Map<Integer, Long> places = new TreeMap<>();

  /**
   * @param batch the samples of a whole step
   */
  Stretches(SampleQueue queue, int batch, ShardChoice.InStretches passes) {
    this(queue, batch, passes.passSteps(), new Range(0, Long.MAX_VALUE));
    passes.ends().forEach(step -> ends.add(step * batch));
    passes.entries().forEach(step -> entries.add(step * batch));
  }

  /** For the epochs of a script's loop. */
  static Stretches of(SampleQueue queue, Loop loop) {
    Range all = new Range(loop.start() * Loop.UNITS, loop.end() * Loop.UNITS);
    return new Stretches(queue, Loop.UNITS, loop.stretch(), all);
  }

  private Stretches(SampleQueue queue, int batch, long passSteps, Range all) {
    this.all = all;
    this.ends.add(all.from());
    this.ends.add(all.to());
    this.queue = queue;
    this.batch = batch;
    this.pass = Math.clamp(passSteps, 1, MOST_STEPS) * batch;
  }

  /** Always true, because each pass is followed by another. */
  @Override
  public boolean endless() {
    return true;
  }

  @Override
  public long left(Choice choice) {
    return Long.MAX_VALUE;
  }

  @Override
  public Samples take(int worker, Work work, Choice choice) {
    int unit = choice.wholeBatches() ? batch : 1;
    long wanted = (long) work.steps() * work.samplesOfStep(batch);
    List<Range> open = open(unit);
    Long place = places.get(worker);
    Range own = place == null ? null : onward(open, worker, place, wanted, unit);
    Range range = own != null ? own : another(open, wanted);
    Samples taken = queue.take(work, range);
    long end = taken.first() + taken.count();
    // Going back for a few samples must not cost a worker its stretch.
    boolean wentBack = place != null && own != null && range.to() < place;
    places.put(worker, wentBack ? Objects.requireNonNull(place) : end);
    return taken;
  }

  /** The unassigned ranges of the present pass, or the next pass if none are left. */
  private List<Range> open(int unit) {
    long end = endOfPass(queue.fresh());
    List<Range> open = new ArrayList<>(queue.returned());
    open.add(new Range(queue.fresh(), end));
    open.replaceAll(
        range -> new Range(range.from(), Math.min(range.to(), all.to())).inUnitsOf(unit));
    open.removeIf(range -> range.count() == 0);
    return open.isEmpty() ? List.of(new Range(end, endOfPass(end + 1))) : open;
  }

  /** The first end of a pass from that sample on. */
  private long endOfPass(long sample) {
    long begin = Objects.requireNonNullElse(ends.floor(sample), all.from());
    long end = begin + Math.ceilDiv(sample - begin, pass) * pass;
    return Math.min(end, Objects.requireNonNullElse(ends.ceiling(sample), all.to()));
  }

  /** The range in which the worker goes on; null at the end of its stretch. */
  private @Nullable Range onward(List<Range> open, int worker, long place, long wanted, int unit) {
    for (Range range : open) {
      boolean near = range.from() <= place && place - range.from() <= NEAR_ROUNDS * wanted;
      if (near && holders(range).allMatch(other -> other == worker)) {
        return range;
      }
      if (range.contains(place)) {
        Range rest = new Range(place, range.to()).inUnitsOf(unit);
        return rest.count() > 0 ? rest : null;
      }
    }
    return null;
  }

  private Range another(List<Range> open, long wanted) {
    Range best = Collections.max(open, Comparator.comparingLong(this::share));
    if (share(best) == best.count() || share(best) < wanted) {
      return best;
    }
    Range inner = new Range(best.from() + wanted, best.to() - wanted);
    long middle = (best.to() - share(best)) / batch * batch;
    long begin =
        Stream.of(entries.floor(middle), entries.ceiling(middle))
            .filter(entry -> entry != null && inner.contains(entry))
            .min(Comparator.comparingLong(entry -> Math.abs(entry - middle)))
            .orElse(middle);
    return new Range(Math.max(best.from(), begin), best.to());
  }

  /** How much of a range a further worker would get. */
  private long share(Range range) {
    return holders(range).findAny().isEmpty() ? range.count() : range.count() / 2;
  }

  private Stream<Integer> holders(Range range) {
    return places.entrySet().stream()
        .filter(e -> range.contains(e.getValue()))
        .map(Map.Entry::getKey);
  }

  @Override
  public Map<Integer, Long> places() {
    return Collections.unmodifiableMap(places);
  }

  @Override
  public void restore(Map<Integer, Long> saved) {
    places.clear();
    places.putAll(saved);
  }
}
