package org.estafette.training.machine;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.device.DeviceUse;
import org.estafette.platform.Platform;

/**
 * The resource usage of this process. All workers of a node share it, so it is measured at most
 * every few seconds. Thread-safe.
 */
public final class ProcessUsage {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final boolean children;
  private final Supplier<List<DeviceUse>> gpus;

  private long measuredAt;
  private long processorNanos;
  private Reading newest = new Reading(-1, Double.NaN, List.of());

  /**
   * A measurement.
   *
   * @param memoryBytes resident main memory; -1 if unknown
   * @param processors processor seconds per second since the previous measurement; NaN if unknown
   * @param gpus on which the process trains
   */
  public record Reading(long memoryBytes, double processors, List<DeviceUse> gpus) {}

  /**
   * @param children whether to include the processes that this one has started
   * @param gpus on which this process trains
   */
  public ProcessUsage(boolean children, Supplier<List<DeviceUse>> gpus) {

    this.children = children;
    this.gpus = gpus;

    this.measuredAt = System.nanoTime();
    this.processorNanos = processorNanos();
  }

  /** The newest measurement. */
  public synchronized Reading now() {
    long since = System.nanoTime() - measuredAt;
    if (since >= INTERVAL.toNanos()) {
      long used = processorNanos();
      // The total drops when a child exits.
      double processors = Math.max(0, (double) (used - processorNanos) / since);
      newest = new Reading(memory(), processors, gpus.get());
      measuredAt += since;
      processorNanos = used;
    }
    return newest;
  }

  private Stream<ProcessHandle> processes() {
    ProcessHandle own = ProcessHandle.current();
    return children ? Stream.concat(Stream.of(own), own.descendants()) : Stream.of(own);
  }

  private long processorNanos() {
    return processes()
        .mapToLong(p ->
            p.equals(ProcessHandle.current())
                ? ownProcessorNanos()
                : p.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
        .sum();
  }

  /** This process's CPU time; {@link ProcessHandle} reports only hundredths of a second. */
  private static long ownProcessorNanos() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? Math.max(0, system.getProcessCpuTime())
        : 0;
  }

  private long memory() {
    long sum = processes().mapToLong(p -> Platform.current().memory().resident(p.pid())).sum();
    return sum == 0 ? -1 : sum;
  }
}
