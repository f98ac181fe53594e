package org.estafette.training.record;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.train.Figures;
import org.jspecify.annotations.Nullable;

/**
 * Optimizer statistics and resource usage of the workers.
 *
 * @param learningRate mean over the workers' newest rounds; null if it is unknown
 * @param gradientNorm L2 norm of the gradient before clipping, in the last step of a round; mean
 *     over the workers' newest rounds; null if it is unknown
 * @param memoryBytes main memory of all processes of the run; null if it is unknown
 * @param processors processor seconds per second of all these processes; null if it is unknown
 * @param gpuMemoryBytes in use on all GPUs of the run, by any program; null without a GPU
 * @param gpuBusy mean utilization of these GPUs, 0 … 1; null if it is unknown
 * @param figures that losses or trainers report, by name; each is the mean over the workers
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Telemetry(
    @Nullable Double learningRate,
    @Nullable Double gradientNorm,
    @Nullable Long memoryBytes,
    @Nullable Double processors,
    @Nullable Long gpuMemoryBytes,
    @Nullable Double gpuBusy,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Double> figures) {
  /** Sorts the figures, and drops those that no run can have, since a file may hold anything. */
  public Telemetry {
    Map<String, Double> kept = new TreeMap<>();
    if (figures != null) {
      figures.forEach((name, value) -> {
        if (Figures.isName(name) && value != null && kept.size() < Figures.MOST) {
          kept.put(name, value);
        }
      });
    }
    figures = Collections.unmodifiableMap(kept);
  }
}
