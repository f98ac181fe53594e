package org.estafette.actor.manage;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.estafette.training.monitor.WorkerStatus;

/**
 * Metrics for each worker slot. Restarts add no time series, because a replacement gets the same
 * slot.
 */
final class WorkerMeters {
  private final MeterRegistry registry;
  private final Map<String, Double> roundSeconds;
  private final Map<String, WorkerStatus> workers = new ConcurrentHashMap<>();
  private volatile double now;

  WorkerMeters(MeterRegistry registry, Map<String, Double> roundSeconds) {
    this.registry = registry;
    this.roundSeconds = roundSeconds;
  }

  void refresh(List<WorkerStatus> all, double seconds) {
    now = seconds;
    for (WorkerStatus w : all) {
      if (workers.put(w.worker(), w) == null) {
        register(w.worker());
      }
    }
  }

  private void register(String worker) {
    Supplier<WorkerStatus> status = () -> Objects.requireNonNull(workers.get(worker));
    var meters = new Meters<>(registry, "estafette.worker.", Tags.of("worker", worker), status);
    meters.gauge("live", "1 while the worker is active", w -> w.live() ? 1 : 0);
    meters.gauge(
        "quarantined", "1 while its pushes are refused", w -> w.standing().quarantined() ? 1 : 0);
    meters.gauge(
        "outlier",
        "1 while its pushes deviate from the others'",
        w -> w.standing().outlier() == null ? 0 : 1);
    meters.counter("restarts", "Times it was restarted", w -> w.restarts().size());
    meters.counter("rounds", "Rounds that it finished", w -> w.work().rounds());
    meters.counter("local.steps", "Local steps of its rounds", w -> w.work().localSteps());
    meters.counter("tokens", "Tokens of its rounds", w -> w.work().tokens());
    meters.gauge("steps.per.second", "Speed in its recent rounds", w -> w.work().stepsPerSecond());
    meters.gauge("loss", "Loss in its latest round, nats", w -> w.loss());
    meters.gauge(
        "staleness.mean",
        "Mean staleness of its applied pushes",
        w -> w.outcomes().staleness().mean());
    meters.gauge(
        "contribution.ratio",
        "Its share of all that was applied",
        w -> w.outcomes().contribution());
    meters.gauge(
        "silence.seconds",
        "Time since its latest push was processed",
        w -> w.lastSeconds() == null ? Double.NaN : Math.max(0, now - w.lastSeconds()));
    meters.gauge("round.seconds", "How long its newest round took", w -> roundSeconds.get(worker));
    String pushes = "Its pushes, by outcome";
    meters.tagged("outcome", "accepted").counter("pushes", pushes, w -> w.outcomes().accepted());
    meters.tagged("outcome", "merged").counter("pushes", pushes, w -> w.outcomes().merged());
    meters
        .tagged("outcome", "refused")
        .counter(
            "pushes",
            pushes,
            w -> w.outcomes().refused().values().stream().mapToLong(Long::longValue).sum());
  }
}
