package org.estafette.training.record.summary;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.estafette.training.text.NaturalOrder;

/**
 * The training loss of each worker.
 *
 * @param worst the worker with the largest loss
 * @param each moving averages of the training losses, by worker
 */
public record WorkerLosses(String worst, double worstLoss, Map<String, Double> each) {
  /** Copies the losses, in the order of the workers' numbers. */
  public WorkerLosses {
    NavigableMap<String, Double> sorted = new TreeMap<>(NaturalOrder.INSTANCE);
    sorted.putAll(each);
    each = Collections.unmodifiableMap(sorted);
  }

  /** Finds the worst loss; the map must not be empty. */
  public static WorkerLosses of(Map<String, Double> each) {
    Map.Entry<String, Double> worst =
        each.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
    return new WorkerLosses(worst.getKey(), worst.getValue(), each);
  }

  /** The lowest loss of any worker. */
  public double best() {
    return Collections.min(each.values());
  }
}
