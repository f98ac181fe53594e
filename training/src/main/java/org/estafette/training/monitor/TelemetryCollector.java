package org.estafette.training.monitor;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.train.Figures;
import org.estafette.device.DeviceUse;
import org.estafette.training.record.Telemetry;
import org.jspecify.annotations.Nullable;

/** Keeps the newest telemetry of each worker and of each node's process, and sums it up. */
final class TelemetryCollector {
  private final Map<PeerId, Training> workers = new TreeMap<>();
  private final Map<String, Usage> nodes = new TreeMap<>();

  /** The newest value of each figure, by name and worker. */
  private final Map<String, Map<PeerId, Double>> figures = new TreeMap<>();

  /** Their means, which outlast the workers. */
  private final Map<String, Double> means = new TreeMap<>();

  private @Nullable Telemetry sum;

  /** Whether the sum is out of date: it is read on every push, but changes less often. */
  private boolean changed;

  private record Training(String node, double learningRate, double gradientNorm) {}

  private record Usage(long memoryBytes, double processors, List<DeviceUse> gpus) {}

  /** A worker's newest round; numbers that it does not know are NaN. */
  void trained(PeerId worker, String node, double learningRate, double gradientNorm) {
    workers.put(worker, new Training(node, learningRate, gradientNorm));
    changed = true;
  }

  /** A node's resource usage; unknown numbers are negative or NaN. */
  void used(String node, long memoryBytes, double processors, List<DeviceUse> gpus) {
    nodes.put(node, new Usage(memoryBytes, processors, gpus));
    changed = true;
  }

  /** Records a worker's figures, and returns whether all their names were accepted. */
  boolean figures(PeerId worker, Map<String, Double> reported) {
    boolean all = true;
    for (Map.Entry<String, Double> figure : reported.entrySet()) {
      String name = figure.getKey();
      Double value = figure.getValue();
      if (!figures.containsKey(name) && !(Figures.isName(name) && figures.size() < Figures.MOST)) {
        all = false;
      } else if (value != null && Double.isFinite(value)) {
        figures.computeIfAbsent(name, n -> new TreeMap<>()).put(worker, value);
        changed = true;
      }
    }
    return all;
  }

  /**
   * Forgets a worker that has left. The last worker's numbers are kept for the final progress
   * point, because workers leave before the final validation.
   */
  void left(PeerId worker) {
    figures.values().forEach(values -> values.remove(worker));
    changed |= !figures.isEmpty();
    if (workers.size() > 1) {
      Training last = workers.remove(worker);
      changed = true;
      if (last != null && workers.values().stream().noneMatch(w -> w.node().equals(last.node()))) {
        nodes.remove(last.node());
      }
    }
  }

  /** Null if nothing is known. */
  @Nullable Telemetry now() {
    if (changed) {
      changed = false;
      sum = sum();
    }
    return sum;
  }

  private @Nullable Telemetry sum() {
    Double rate = mean(Training::learningRate);
    Double norm = mean(Training::gradientNorm);
    long memory = nodes.values().stream().mapToLong(n -> Math.max(0, n.memoryBytes())).sum();
    double processors =
        nodes.values().stream().mapToDouble(Usage::processors).filter(Double::isFinite).sum();
    // Processes that share a GPU each report its total usage, so count it once.
    Map<String, DeviceUse> gpus = new TreeMap<>();
    nodes.values().forEach(n -> n.gpus().forEach(gpu -> gpus.put(gpu.id(), gpu)));
    figures.forEach((name, values) -> {
      if (!values.isEmpty()) {
        means.put(name, values.values().stream().mapToDouble(v -> v / values.size()).sum());
      }
    });
    return rate == null && norm == null && memory == 0 && processors == 0 && means.isEmpty()
        ? null
        : new Telemetry(
            rate,
            norm,
            memory == 0 ? null : memory,
            processors == 0 ? null : processors,
            gpus.isEmpty()
                ? null
                : (Long) gpus.values().stream().mapToLong(DeviceUse::memoryBytes).sum(),
            mean(gpus.values().stream().mapToDouble(DeviceUse::busy)),
            means);
  }

  private @Nullable Double mean(ToDoubleFunction<Training> value) {
    return mean(workers.values().stream().mapToDouble(value));
  }

  private static @Nullable Double mean(DoubleStream values) {
    double mean = values.filter(Double::isFinite).average().orElse(Double.NaN);
    return Double.isNaN(mean) ? null : (Double) mean;
  }
}
