package org.estafette.training.monitor;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.estafette.training.record.Metric;

/** Hands each metric to the run's log, and then to its subscribers. */
final class MetricWriter {
  private final Consumer<Metric> log;
  private final List<Consumer<Metric>> subscribers = new CopyOnWriteArrayList<>();
  private boolean omitsLosses;

  MetricWriter(Consumer<Metric> log) {
    this.log = log;
  }

  void follow(Consumer<Metric> subscriber) {
    subscribers.add(subscriber);
  }

  /** Writes all later pushes without their training loss. */
  void omitLosses() {
    omitsLosses = true;
  }

  /** Writes a remark on the run as a whole. */
  void note(double at, String text) {
    write(new Metric.RunEvent(at, Metric.RunKind.NOTE, text));
  }

  void write(Metric given) {
    Metric metric =
        omitsLosses && given instanceof Metric.PushRecord push ? push.withoutLoss() : given;
    log.accept(metric);
    for (Consumer<Metric> subscriber : subscribers) {
      subscriber.accept(metric);
    }
  }
}
