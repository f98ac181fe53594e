package org.estafette.actor.manage;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Registers metrics that are read from a changing value. The registry holds this record only weakly
 * as their state, but their functions keep it alive.
 *
 * @param prefix of the metrics' names
 * @param common the tags that all of them have
 */
record Meters<T>(MeterRegistry registry, String prefix, Tags common, Supplier<T> source) {
  /** Shows NaN while the value is null. Tags alternate between name and value. */
  void gauge(String name, String what, Function<T, @Nullable Number> value, String... tags) {
    Gauge.builder(prefix + name, this, _ -> read(value))
        .description(what)
        .tags(common.and(tags))
        .register(registry);
  }

  void counter(String name, String what, Function<T, @Nullable Number> value, String... tags) {
    FunctionCounter.builder(prefix + name, this, _ -> read(value))
        .description(what)
        .tags(common.and(tags))
        .register(registry);
  }

  private double read(Function<T, @Nullable Number> value) {
    Number known = value.apply(source.get());
    return known == null ? Double.NaN : known.doubleValue();
  }
}
