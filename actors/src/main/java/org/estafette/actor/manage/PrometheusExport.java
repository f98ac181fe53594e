package org.estafette.actor.manage;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.jspecify.annotations.Nullable;

/**
 * All metrics of a node, in the formats that Prometheus reads. {@code docs/metrics.md} lists them.
 */
final class PrometheusExport implements AutoCloseable {
  private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";
  private static final String OPEN_METRICS =
      "application/openmetrics-text; version=1.0.0; charset=utf-8";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gc = new JvmGcMetrics();
  private final @Nullable TrainingMeters run;
  private final NodeMeters node;
  private final Scrapers scrapers = new Scrapers(System::nanoTime);

  PrometheusExport(ManagedNode managed) {
    // Prometheus's own linter objects to these names.
    registry
        .config()
        .meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"))
        .meterFilter(
            new MeterFilter() {
              @Override
              public Meter.Id map(Meter.Id id) {
                return id.getName().equals("system.cpu.count") ? id.withName("system.cpus") : id;
              }
            });
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    gc.bindTo(registry);
    node = new NodeMeters(managed, registry);
    run = managed.run() == null ? null : new TrainingMeters(managed.run().view(), registry);
  }

  HttpResponse answer(AuthorizedRequest call) {
    boolean open = call.header("Accept").orElse("").contains("application/openmetrics-text");
    String type = open ? OPEN_METRICS : TEXT;
    if (run != null && call.header(Scrapers.HEADER).isPresent()) {
      scrapers.scraped(call.by(), run.hasEnded());
    }
    return Responses.text(ContentTypes.parse(type), scrape(type));
  }

  /** If the run has ended, waits until those who have scraped it regularly have seen that. */
  void awaitLastScrapes() {
    if (run != null && run.hasEnded()) {
      scrapers.await();
    }
  }

  private String scrape(String type) {
    node.refresh();
    if (run != null) {
      run.refresh();
    }
    return registry.scrape(type);
  }

  @Override
  public void close() {
    gc.close();
    if (run != null) {
      run.close();
    }
    registry.close();
  }
}
