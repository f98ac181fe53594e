package org.estafette.actor.manage;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import org.estafette.training.monitor.WorkerStatus;
import org.jspecify.annotations.Nullable;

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
    gauge(worker, "live", "1 while the worker is active", w -> w.live() ? 1 : 0);
    gauge(
        worker,
        "quarantined",
        "1 while its pushes are refused",
        w -> w.standing().quarantined() ? 1 : 0);
    gauge(
        worker,
        "outlier",
        "1 while its pushes deviate from the others'",
        w -> w.standing().outlier() == null ? 0 : 1);
    counter(worker, "restarts", "Times it was restarted", w -> w.restarts().size());
    counter(worker, "rounds", "Rounds that it finished", w -> w.work().rounds());
    counter(worker, "local.steps", "Local steps of its rounds", w -> w.work().localSteps());
    counter(worker, "tokens", "Tokens of its rounds", w -> w.work().tokens());
    gauge(
        worker,
        "steps.per.second",
        "Speed in its recent rounds",
        w -> orNaN(w.work().stepsPerSecond()));
    gauge(worker, "loss", "Loss in its latest round, nats", w -> orNaN(w.loss()));
    gauge(
        worker,
        "staleness.mean",
        "Mean staleness of its applied pushes",
        w -> w.outcomes().staleness().mean());
    gauge(
        worker,
        "contribution.ratio",
        "Its share of all that was applied",
        w -> w.outcomes().contribution());
    gauge(
        worker,
        "silence.seconds",
        "Time since its latest push was processed",
        w -> w.lastSeconds() == null ? Double.NaN : Math.max(0, now - w.lastSeconds()));
    gauge(
        worker,
        "round.seconds",
        "How long its newest round took",
        w -> roundSeconds.getOrDefault(worker, Double.NaN));
    pushes(worker, "accepted", w -> w.outcomes().accepted());
    pushes(worker, "merged", w -> w.outcomes().merged());
    pushes(
        worker,
        "refused",
        w -> w.outcomes().refused().values().stream().mapToLong(Long::longValue).sum());
  }

  private static double orNaN(@Nullable Double value) {
    return value == null ? Double.NaN : value;
  }

  private double of(String worker, ToDoubleFunction<WorkerStatus> value) {
    WorkerStatus w = workers.get(worker);
    return w == null ? Double.NaN : value.applyAsDouble(w);
  }

  private void gauge(
      String worker, String name, String what, ToDoubleFunction<WorkerStatus> value) {
    Gauge.builder("estafette.worker." + name, this, m -> m.of(worker, value))
        .description(what)
        .tag("worker", worker)
        .register(registry);
  }

  private void counter(
      String worker, String name, String what, ToDoubleFunction<WorkerStatus> value) {
    FunctionCounter.builder("estafette.worker." + name, this, m -> m.of(worker, value))
        .description(what)
        .tag("worker", worker)
        .register(registry);
  }

  private void pushes(String worker, String outcome, ToDoubleFunction<WorkerStatus> value) {
    FunctionCounter.builder("estafette.worker.pushes", this, m -> m.of(worker, value))
        .description("Its pushes, by outcome")
        .tags(Tags.of("worker", worker, "outcome", outcome))
        .register(registry);
  }
}
