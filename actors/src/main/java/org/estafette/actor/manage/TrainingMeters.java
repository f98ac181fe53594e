package org.estafette.actor.manage;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.monitor.LiveEvent;
import org.estafette.training.monitor.RunState;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.monitor.RunView;
import org.estafette.training.record.Metric;
import org.estafette.training.record.Telemetry;
import org.estafette.training.record.extra.ReportExtension;
import org.estafette.training.record.summary.Exchanges;
import org.jspecify.annotations.Nullable;

/**
 * A run's metrics. Values from its status are read at each scrape. Histograms are updated by
 * events, on the thread that decides on updates, so the listener only counts.
 */
final class TrainingMeters implements AutoCloseable {
  // Micrometer allows no bucket for 0; 0.5 is equivalent, as staleness is an integer.
  private static final double[] STALENESS = {0.5, 1, 2, 4, 8, 16, 32, 64, 128, 256};
  private static final double[] ROUND_SECONDS = {0.1, 0.3, 1, 3, 10, 30, 60, 120, 300, 600};

  private final RunView view;
  private final MeterRegistry registry;
  private final Meters<RunStatus> meters;
  private final WorkerMeters workers;
  private final MultiGauge reports;
  private final Map<String, MultiGauge> ofExtensions = new ConcurrentHashMap<>();
  private final MultiGauge figures;
  private final DistributionSummary staleness;
  private final Timer rounds;
  private final Counter written;
  private final Counter failed;
  private final Map<String, Double> roundSeconds = new ConcurrentHashMap<>();
  private final AutoCloseable subscription;
  private volatile RunStatus status;
  private volatile boolean withoutServer;

  TrainingMeters(RunView view, MeterRegistry registry) {
    this.view = view;
    this.registry = registry;
    this.status = view.status();
    this.meters = new Meters<>(registry, "estafette.", Tags.empty(), () -> status);
    this.workers = new WorkerMeters(registry, roundSeconds);
    this.reports =
        MultiGauge.builder("estafette.run.report.timestamp.seconds")
            .description(
                "Time of this scrape; the labels say which run it is, and how it has ended")
            .register(registry);

    this.figures =
        MultiGauge.builder("estafette.figure")
            .description("A figure that a loss or trainer reports; mean over the workers")
            .register(registry);
    this.staleness =
        DistributionSummary.builder("estafette.push.staleness")
            .description("Updates of the model between a push's pull and its application")
            .serviceLevelObjectives(STALENESS)
            .register(registry);
    this.rounds =
        Timer.builder("estafette.round")
            .description("Duration of rounds, from pull to push")
            .serviceLevelObjectives(
                DoubleStream.of(ROUND_SECONDS)
                    .mapToObj(s -> Duration.ofMillis(Math.round(1000 * s)))
                    .toArray(Duration[]::new))
            .register(registry);
    this.written = checkpoints("written");
    this.failed = checkpoints("failed");
    gauges();
    this.subscription = EventSubscription.follow(view, 0, "the metrics of the run", this::on);
  }

  private Counter checkpoints(String outcome) {
    return Counter.builder("estafette.checkpoints")
        .description("Checkpoints since this node started")
        .tag("outcome", outcome)
        .register(registry);
  }

  private void gauges() {
    meters
        .tagged("release", status.identity().release())
        .tagged("strategy", status.identity().strategy())
        .gauge("release", "Release and strategy of this run", _ -> 1);
    for (RunState state : RunState.values()) {
      String what = "1 for the state that the run is in";
      meters
          .tagged("state", state.json())
          .gauge("run.state", what, s -> s.state() == state ? 1 : 0);
    }
    meters.gauge("run.seconds", "Time since the run began", r -> r.progress().seconds());
    meters.gauge(
        "run.eta.seconds",
        "Time until the budget is used up at the current throughput",
        s -> s.progress().etaSeconds());
    meters.gauge("run.diverging", "1 while the run is diverging", _ -> view.isDiverging() ? 1 : 0);
    meters.gauge("run.warnings", "Active warnings", s -> s.warnings().size());
    meters.counter("tokens", "Tokens trained on by all workers", r -> r.progress().tokens());
    meters.gauge("tokens.budget", "Length of the run", r -> r.progress().budgetTokens());
    meters.gauge(
        "tokens.per.second",
        "Throughput over the last few points",
        r -> r.progress().tokensPerSecond());
    meters.counter("local.steps", "Local steps of all workers", r -> r.progress().localSteps());
    meters.gauge(
        "train.loss", "Mean training loss of the latest rounds, nats", s -> s.scores().trainLoss());
    meters.gauge(
        "validation.loss", "Latest validation loss, nats", s -> s.scores().validationLoss());
    meters.gauge(
        "validation.accuracy.ratio",
        "Latest validation accuracy, 0 to 1",
        s -> s.scores().validationAccuracy());
    telemetry(
        "learning.rate",
        "Learning rate, mean over the workers' latest rounds",
        Telemetry::learningRate);
    telemetry(
        "gradient.norm",
        "Gradient norm before clipping, in the last step of a round; mean over the workers",
        Telemetry::gradientNorm);
    telemetry("memory.bytes", "Main memory of all processes of the run", Telemetry::memoryBytes);
    telemetry(
        "processors.busy",
        "Processor seconds per second of all processes of the run",
        Telemetry::processors);
    telemetry(
        "gpu.memory.bytes",
        "Memory in use on the run's GPUs, by any program",
        Telemetry::gpuMemoryBytes);
    telemetry("gpu.busy.ratio", "Mean utilization of the run's GPUs, 0 to 1", Telemetry::gpuBusy);
    meters.gauge("model.version", "Updates of the global model", RunStatus::version);
    meters.gauge("outer.gain", "K w lr/(1-beta) of the outer step", RunStatus::gain);
    meters.gauge("checkpoint.age.seconds", "Time since the last checkpoint", TrainingMeters::age);
    meters.gauge(
        "checkpoint.version",
        "Version of the model in the newest checkpoint",
        s -> s.checkpoint() == null ? Double.NaN : s.checkpoint().version());
    meters.gauge(
        "staleness.mean", "Mean staleness of the applied pushes", s -> s.staleness().mean());
    meters.gauge(
        "staleness.max", "Maximum staleness of the applied pushes", s -> s.staleness().max());
    meters.gauge("workers.live", "Live workers", r -> r.crew().workers());
    meters.gauge(
        "workers.expected", "Configured number of workers", r -> r.crew().workersExpected());
    meters.counter("restarts", "Workers that rejoined after being lost", r -> r.crew().restarts());
    pushes("accepted", "", s -> s.pushes().accepted());
    pushes("merged", "", s -> s.pushes().merged());
  }

  private void exchanges() {
    meters.gauge(
        "consensus.distance", "Consensus distance, as last measured", s -> of(s).consensus());
    meters.gauge("graph.epoch", "Increases with each membership change", s -> of(s).generation());
    meters.counter("graph.repairs", "Graph repairs after a worker was lost", s -> of(s).repairs());
    message("fresh", s -> of(s).fresh());
    message("held", s -> of(s).held());
    message("superseded", s -> of(s).superseded());
  }

  private static Exchanges of(RunStatus s) {
    return s.exchanges() == null ? new Exchanges(0, 0, 0, 0, 0, null) : s.exchanges();
  }

  private void message(String use, Function<RunStatus, @Nullable Number> value) {
    meters.tagged("message", use).counter("exchanges", "Neighbours' messages, by outcome", value);
  }

  private static double age(RunStatus s) {
    return s.progress().seconds() - (s.checkpoint() == null ? 0 : s.checkpoint().seconds());
  }

  private void telemetry(String name, String what, Function<Telemetry, @Nullable Number> value) {
    meters.gauge(name, what, s -> s.telemetry() == null ? null : value.apply(s.telemetry()));
  }

  private void pushes(String outcome, String reason, Function<RunStatus, @Nullable Number> value) {
    meters
        .tagged("outcome", outcome)
        .tagged("reason", reason)
        .counter("pushes", "Pushes received, by outcome", value);
  }

  private void on(LiveEvent event) {
    switch (event.metric()) {
      case Metric.PushRecord p -> {
        if (p.outcome() != Metric.PushStatus.REFUSED) {
          staleness.record(p.staleness());
        }
        // The round time of a refused push is unknown, and recorded as 0.
        if (p.outcome() != Metric.PushStatus.REFUSED || p.roundSeconds() > 0) {
          rounds.record(Math.round(p.roundSeconds() * 1e9), TimeUnit.NANOSECONDS);
          roundSeconds.put(p.worker(), p.roundSeconds());
        }
      }
      case Metric.RunEvent r when r.kind() == Metric.RunKind.CHECKPOINT -> written.increment();
      case Metric.RunEvent r when r.kind() == Metric.RunKind.CHECKPOINT_FAILED ->
          failed.increment();
      case Metric.FaultRecord f -> fault(f);
      default -> {}
    }
  }

  private void fault(Metric.FaultRecord f) {
    if (f.phase().equals("began") || f.phase().equals("not-carried-out")) {
      Counter.builder("estafette.faults")
          .description("Injected faults, by kind")
          .tag("kind", f.kind())
          .tag("outcome", f.phase())
          .register(registry)
          .increment();
    }
  }

  /** A failure's own words stay out, since they may quote the data. */
  private static String end(RunStatus status) {
    if (status.state() != RunState.ENDED) {
      return "none";
    }
    return switch (RunEnd.parse(status.reason())) {
      case RunEnd.Finished _ -> "finished";
      case RunEnd.Stopped _ -> "stopped";
      case RunEnd.Interrupted _ -> "interrupted";
      case RunEnd.Other _ -> "failed";
    };
  }

  boolean hasEnded() {
    return view.status().state() == RunState.ENDED;
  }

  /** Reads the current values, and registers metrics for new workers and reasons. */
  void refresh() {
    status = view.status();
    Tags run = Tags.of("run", status.identity().name(), "end", end(status));
    reports.register(List.of(MultiGauge.Row.of(run, System.currentTimeMillis() / 1e3)), true);
    if (status.exchanges() != null && !withoutServer) {
      withoutServer = true;
      exchanges();
    }
    // Registering an existing metric has no effect.
    for (String reason : status.pushes().refused().keySet()) {
      pushes("refused", reason, s -> s.pushes().refused().getOrDefault(reason, 0L));
    }
    workers.refresh(view.workers(), status.progress().seconds());
    refreshExtensions();
    List<MultiGauge.Row<?>> named = new ArrayList<>();
    Telemetry telemetry = status.telemetry();
    if (telemetry != null) {
      telemetry
          .figures()
          .forEach((name, value) -> named.add(MultiGauge.Row.of(Tags.of("name", name), value)));
    }
    figures.register(named, true);
  }

  @Override
  public void close() {
    try {
      subscription.close();
    } catch (Exception e) {
      throw new IllegalStateException("could not unsubscribe from the run's events", e);
    }
  }

  private void refreshExtensions() {
    Map<String, List<MultiGauge.Row<?>>> rows = new HashMap<>();
    for (ReportExtension one : Extensions.all(ReportExtension.class)) {
      for (ReportExtension.Reading r : one.readings(status.extras())) {
        ofExtensions.computeIfAbsent(
            r.gauge(),
            name -> MultiGauge.builder(name).description(r.description()).register(registry));
        Tags tags =
            Tags.of(
                r.tags().entrySet().stream().map(e -> Tag.of(e.getKey(), e.getValue())).toList());
        rows.computeIfAbsent(r.gauge(), _ -> new ArrayList<>())
            .add(MultiGauge.Row.of(tags, r.value()));
      }
    }
    ofExtensions.forEach((name, gauge) -> gauge.register(rows.getOrDefault(name, List.of()), true));
  }
}
