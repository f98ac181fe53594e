package org.estafette.training.record.extra;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/** Works with the fields that extensions have added to a record. */
public final class Extras {
  private Extras() {}

  /**
   * An unmodifiable copy without the nulls of JSON, which stand for numbers that are not finite.
   */
  public static Map<String, Object> copyOf(
      @Nullable Map<String, ? extends @Nullable Object> extras) {
    if (extras == null || extras.isEmpty()) {
      return Map.of();
    }
    Map<String, Object> copy = new LinkedHashMap<>();
    extras.forEach((name, value) -> {
      if (value != null) {
        copy.put(name, value);
      }
    });
    return Collections.unmodifiableMap(copy);
  }

  /** The fields of both; the second decides where they differ. */
  public static Map<String, Object> join(Map<String, ?> first, Map<String, ?> second) {
    Map<String, Object> both = new LinkedHashMap<>(first);
    both.putAll(second);
    return both;
  }

  /** The fields that the extensions declare for an output, with their types. */
  public static Map<String, Class<?>> declared(Output output) {
    Map<String, Class<?>> all = new TreeMap<>();
    Extensions.all(ReportExtension.class).forEach(one -> all.putAll(one.fields(output)));
    return all;
  }

  /** Those of the values that belong into an output. */
  public static Map<String, Object> select(Output output, Map<String, ?> values) {
    if (values.isEmpty()) {
      return Map.of();
    }
    Map<String, Object> chosen = new TreeMap<>(values);
    chosen.keySet().retainAll(declared(output).keySet());
    return chosen;
  }

  /** A field as that type, whether the run has just reported it or it was read from JSON. */
  public static <T> Optional<T> get(Map<String, Object> extras, String name, Class<T> type) {
    return Optional.ofNullable(extras.get(name))
        .map(value ->
            type.isInstance(value) ? type.cast(value) : Json.LINES.convertValue(value, type));
  }

  /** What the extensions say about these fields at a place. */
  public static List<ReportExtension.Line> lines(Place place, Map<String, Object> extras) {
    return Extensions.all(ReportExtension.class).stream()
        .flatMap(one -> one.lines(place, extras).stream())
        .toList();
  }
}
