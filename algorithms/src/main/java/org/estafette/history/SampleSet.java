package org.estafette.history;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.ledger.Range;

/** A set of samples, kept as ranges that do not touch. */
final class SampleSet {
  /** The ends of the ranges, by their beginnings. */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  SampleSet copy() {
    SampleSet copy = new SampleSet();
    copy.ranges.putAll(ranges);
    return copy;
  }

  /** Adds samples; returns the first that it had already, or −1. */
  long add(Range range) {
    long twice = remove(range);
    if (range.count() > 0) {
      Map.Entry<Long, Long> before = ranges.lowerEntry(range.from());
      long from =
          before != null && before.getValue() == range.from() ? before.getKey() : range.from();
      ranges.put(from, Objects.requireNonNullElse(ranges.remove(range.to()), range.to()));
    }
    return twice;
  }

  /** Removes samples; returns the first that it had, or −1. */
  long remove(Range range) {
    long first = -1;
    for (var e = ranges.lowerEntry(range.to());
        range.count() > 0 && e != null && e.getValue() > range.from();
        e = ranges.lowerEntry(range.to())) {
      ranges.remove(e.getKey());
      if (e.getKey() < range.from()) {
        ranges.put(e.getKey(), range.from());
      }
      if (e.getValue() > range.to()) {
        ranges.put(range.to(), e.getValue());
      }
      first = Math.max(e.getKey(), range.from());
    }
    return first;
  }

  List<Range> ranges() {
    return ranges.entrySet().stream().map(e -> new Range(e.getKey(), e.getValue())).toList();
  }

  long count() {
    return ranges().stream().mapToLong(Range::count).sum();
  }

  /** The sample after its last one. */
  long end() {
    return ranges.isEmpty() ? 0 : ranges.lastEntry().getValue();
  }

  /** The first sample that it lacks. */
  long firstMissing() {
    return ranges.getOrDefault(0L, 0L);
  }
}
