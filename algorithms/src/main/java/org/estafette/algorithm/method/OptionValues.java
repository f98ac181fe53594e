package org.estafette.algorithm.method;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;

/** The values of a method's options, checked against their ranges. */
@API(status = API.Status.STABLE)
public final class OptionValues {
  private final Map<String, Object> values;

  private OptionValues(Map<String, Object> values) {
    this.values = values;
  }

  /**
   * The given values, and defaults for all other options.
   *
   * @param given values by option name
   * @throws IllegalArgumentException if a value is out of range or belongs to no option; the
   *     message says what was expected
   */
  public static OptionValues of(List<Option<?>> options, Map<String, ?> given) {
    Map<String, Object> values = new TreeMap<>();
    for (Option<?> option : options) {
      Object raw = given.get(option.name());
      Object value = raw == null ? option.defaultValue() : option.read(raw);
      if (value == null) {
        throw new IllegalArgumentException(
            option.name() + "=" + raw + " (expected " + option.expected() + ")");
      }
      values.put(option.name(), value);
    }
    for (String name : given.keySet()) {
      if (!values.containsKey(name)) {
        throw new IllegalArgumentException(
            "option " + name + " is unknown (expected one of " + options + ")");
      }
    }
    return new OptionValues(values);
  }

  /** No values, for methods without options. */
  public static OptionValues none() {
    return new OptionValues(Map.of());
  }

  /**
   * The value of an option.
   *
   * @throws IllegalArgumentException if the method has not declared it
   */
  // Safe: each value was read by the option of that name.
  @SuppressWarnings("unchecked")
  public <T> T get(Option<T> option) {
    Object value = values.get(option.name());
    if (value == null) {
      throw new IllegalArgumentException(
          "option " + option.name() + " is not declared by the method that asks for it");
    }
    return (T) value;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof OptionValues o && values.equals(o.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString();
  }
}
