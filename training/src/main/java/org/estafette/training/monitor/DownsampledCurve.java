package org.estafette.training.monitor;

import java.util.ArrayList;
import java.util.List;
import org.estafette.training.record.Metric.ProgressPoint;

/**
 * A run's progress in bounded memory, however long the run is. When the curve is full, adjacent
 * points are joined in pairs, and each later point covers twice as many additions. Measured
 * validations are never dropped.
 */
final class DownsampledCurve {
  private final int capacity;
  private List<ProgressPoint> points = new ArrayList<>();
  private int groupSize = 1;
  private int inLast;

  DownsampledCurve(int capacity) {
    this.capacity = capacity;
  }

  void add(ProgressPoint point) {
    if (inLast > 0 && inLast < groupSize) {
      points.set(points.size() - 1, join(points.getLast(), point));
      inLast++;
      return;
    }
    if (points.size() == capacity) {
      points = grouped(2);
      groupSize *= 2;
    }
    points.add(point);
    inLast = 1;
  }

  /** The curve reduced to at most that many points, by joining groups of equal size. */
  List<ProgressPoint> downsampled(int atMost) {
    return grouped(Math.max(1, Math.ceilDiv(points.size(), Math.max(1, atMost))));
  }

  private List<ProgressPoint> grouped(int size) {
    List<ProgressPoint> groups = new ArrayList<>();
    for (int i = 0; i < points.size(); i++) {
      if (i % size == 0) {
        groups.add(points.get(i));
      } else {
        groups.set(groups.size() - 1, join(groups.getLast(), points.get(i)));
      }
    }
    return groups;
  }

  /** The later point; it keeps the earlier one's validation if it has none itself. */
  private static ProgressPoint join(ProgressPoint a, ProgressPoint b) {
    return b.hasValidation() || !a.hasValidation() ? b : b.validatedAs(a);
  }
}
