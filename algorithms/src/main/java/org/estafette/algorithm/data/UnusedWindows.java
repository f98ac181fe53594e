package org.estafette.algorithm.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.StreamPosition.Span;

/**
 * Lines up what a run takes from one source: first the windows that its present pass has left, and
 * then further passes.
 */
final class UnusedWindows {
  /** How far a source has been used; see {@link StreamPosition.Source}. */
  record Progress(long passes, List<Span> used) {}

  private final long count;
  private final Progress before;

  /** What is left of the pass, in the order in which it is taken. */
  private final List<Span> left = new ArrayList<>();

  /** How many windows come before each of those spans, and then the number of all. */
  private final long[] starts;

  /**
   * @param count the windows of a pass
   * @param turn so many windows of the rest of the pass move from its front to its end
   */
  UnusedWindows(long count, Progress progress, long turn) {
    this.count = count;
    this.before = folded(count, progress.passes(), within(progress.used(), count));
    List<Span> used = new ArrayList<>(before.used());
    long passedOver = Math.floorMod(turn, count - used.stream().mapToLong(Span::count).sum());
    used.add(new Span(count, count));
    List<Span> earlier = new ArrayList<>();
    long from = 0;
    for (Span span : used) {
      long cut = Math.min(from + passedOver, span.from());
      earlier.add(new Span(from, cut));
      left.add(new Span(cut, span.from()));
      passedOver -= cut - from;
      from = span.to();
    }
    left.addAll(earlier);
    left.removeIf(span -> span.count() <= 0);
    this.starts = new long[left.size() + 1];
    for (int i = 0; i < left.size(); i++) {
      starts[i + 1] = starts[i] + left.get(i).count();
    }
  }

  private static List<Span> within(List<Span> spans, long count) {
    return spans.stream()
        .map(span -> new Span(Math.min(span.from(), count), Math.min(span.to(), count)))
        .toList();
  }

  /** The windows that the present pass has left; never 0. */
  long rest() {
    return starts[left.size()];
  }

  /** The number in {@link BlockWindows} of the window that is taken after so many others. */
  long number(long taken) {
    if (taken >= rest()) {
      return (before.passes() + 1) * count + taken - rest();
    }
    int found = Arrays.binarySearch(starts, taken);
    int span = found >= 0 ? found : -found - 2;
    return before.passes() * count + left.get(span).from() + taken - starts[span];
  }

  /** How many windows are taken before the one with that number; empty if the pass has had it. */
  OptionalLong takenBefore(long number) {
    return IntStream.range(0, left.size())
        .filter(i -> left.get(i).from() <= number && number < left.get(i).to())
        .mapToLong(i -> starts[i] + number - left.get(i).from())
        .findFirst();
  }

  /** The progress once these parts of the line have been taken. */
  Progress after(List<Span> taken) {
    List<Span> used = new ArrayList<>(before.used());
    for (Span span : taken) {
      for (int i = 0; i < left.size(); i++) {
        long shift = left.get(i).from() - starts[i];
        used.add(
            new Span(
                Math.max(span.from(), starts[i]) + shift,
                Math.min(span.to(), starts[i + 1]) + shift));
      }
      used.add(new Span(Math.max(span.from() - rest(), 0), span.to() - rest()));
    }
    return folded(count, before.passes(), used);
  }

  /**
   * Workers may be in different passes. A pass is complete once every window has been taken, and
   * those that have been taken more often count as used in the next.
   */
  private static Progress folded(long count, long passes, List<Span> spans) {
    TreeMap<Long, Long> changes = new TreeMap<>(Map.of(0L, passes));
    for (Span span : spans) {
      if (span.count() > 0) {
        changes.merge(0L, span.to() / count - span.from() / count, Long::sum);
        changes.merge(span.from() % count, 1L, Long::sum);
        changes.merge(span.to() % count, -1L, Long::sum);
      }
    }
    TreeMap<Long, Long> times = new TreeMap<>();
    long sum = 0;
    for (Map.Entry<Long, Long> change : changes.entrySet()) {
      sum += change.getValue();
      times.put(change.getKey(), sum);
    }
    long complete = Collections.min(times.values());
    times.put(count, complete);
    List<Span> used = new ArrayList<>();
    long from = -1;
    for (Map.Entry<Long, Long> place : times.entrySet()) {
      if (place.getValue() > complete && from < 0) {
        from = place.getKey();
      } else if (place.getValue() == complete && from >= 0) {
        used.add(new Span(from, place.getKey()));
        from = -1;
      }
    }
    return new Progress(complete, used);
  }
}
