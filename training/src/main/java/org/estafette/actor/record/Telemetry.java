package org.estafette.actor.record;

import com.fasterxml.jackson.annotation.JsonInclude;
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
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Telemetry(
    @Nullable Double learningRate,
    @Nullable Double gradientNorm,
    @Nullable Long memoryBytes,
    @Nullable Double processors,
    @Nullable Long gpuMemoryBytes,
    @Nullable Double gpuBusy) {}
