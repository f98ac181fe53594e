package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.record.Metric;

/**
 * Passes metrics on only while this process's server is the run's current one. A server that was
 * frozen during a failover may still have lines to write before it learns that it was replaced;
 * they would mix with those of its successor.
 */
final class FencedMetrics implements Consumer<Metric> {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  private final Path checkpoints;
  private final LongSupplier claimed;
  private final LongSupplier nanos;
  private final Consumer<Metric> sink;
  private long generation;
  private long checkedAt;
  private boolean superseded;

  /**
   * @param checkpoints folder of the run's checkpoints, which also holds the servers' generations
   * @param claimed the latest generation that this process has claimed
   */
  FencedMetrics(Path checkpoints, LongSupplier claimed, LongSupplier nanos, Consumer<Metric> sink) {
    this.claimed = claimed;
    this.checkpoints = checkpoints;
    this.nanos = nanos;
    this.sink = sink;
  }

  @Override
  public synchronized void accept(Metric metric) {
    if (!superseded
        && (generation == 0 || nanos.getAsLong() - checkedAt > CHECK_INTERVAL.toNanos())) {
      checkGeneration();
    }
    if (!superseded) {
      sink.accept(metric);
    }
  }

  /** A server claims its generation before it writes its first line. */
  private void checkGeneration() {
    try {
      long newest = ServerGenerations.newestIn(checkpoints);
      if (generation == 0) {
        generation = newest;
      }
      superseded = newest > Math.max(generation, claimed.getAsLong());
      checkedAt = nanos.getAsLong();
    } catch (IOException e) {
      // While the folder cannot be read, no other server can claim a generation either.
    }
  }
}
