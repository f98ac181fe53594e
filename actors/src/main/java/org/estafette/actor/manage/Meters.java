package org.estafette.actor.manage;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Registers metrics that are read from a changing value. A registry holds a metric's state only
 * weakly, so each function refers to this record itself.
 *
 * @param prefix of the metrics' names
 */
record Meters<T>(MeterRegistry registry, String prefix, Tags tags, Supplier<T> source) {
  Meters<T> tagged(String name, String value) {
    return new Meters<>(registry, prefix, tags.and(name, value), source);
  }

  /** The gauge shows NaN while its value is null. */
  void gauge(String name, String what, Function<T, @Nullable Number> value) {
    Gauge.builder(prefix + name, this, _ -> read(value))
        .description(what)
        .tags(tags)
        .register(registry);
  }

  void counter(String name, String what, Function<T, @Nullable Number> value) {
    FunctionCounter.builder(prefix + name, this, _ -> read(value))
        .description(what)
        .tags(tags)
        .register(registry);
  }

  private double read(Function<T, @Nullable Number> value) {
    Number known = value.apply(source.get());
    return known == null ? Double.NaN : known.doubleValue();
  }
}
