package org.estafette.cli;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.Stream;
import org.estafette.platform.Platform;

/** Samples the main memory of this process and its children, which may be killed for their size. */
final class PeakMemory implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 100;

  private final LongAccumulator peak = new LongAccumulator(Math::max, 0);
  private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();

  PeakMemory() {
    var _ = sampler.scheduleWithFixedDelay(this::sample, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** The most bytes that were resident at one time. */
  long bytes() {
    sample();
    return peak.get();
  }

  private void sample() {
    ProcessHandle own = ProcessHandle.current();
    peak.accumulate(
        Stream.concat(Stream.of(own), own.descendants())
            .mapToLong(each -> Platform.current().memory().resident(each.pid()))
            .sum());
  }

  @Override
  public void close() {
    sampler.close();
  }
}
