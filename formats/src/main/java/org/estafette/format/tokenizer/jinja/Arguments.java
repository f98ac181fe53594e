package org.estafette.format.tokenizer.jinja;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The arguments of a filter, test, method or macro, matched with its parameters. */
final class Arguments {
  private final String function;
  private final Map<String, @Nullable Object> values = new HashMap<>();

  /**
   * @param parameters the names of all that are supported, in order
   * @throws IllegalArgumentException if there are other arguments
   */
  Arguments(
      String function,
      List<@Nullable Object> positional,
      Map<String, @Nullable Object> named,
      List<String> parameters) {
    this.function = function;
    if (positional.size() > parameters.size()) {
      throw Values.unsupported(function + " with " + positional.size() + " arguments");
    }
    for (int i = 0; i < positional.size(); i++) {
      values.put(parameters.get(i), positional.get(i));
    }
    named.forEach((name, value) -> {
      if (!parameters.contains(name) || values.containsKey(name)) {
        throw Values.unsupported(function + " with the argument " + name);
      }
      values.put(name, value);
    });
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  /** An argument that must be given. */
  @Nullable Object get(String name) {
    if (!has(name)) {
      throw Values.unsupported(function + " without the argument " + name);
    }
    return values.get(name);
  }

  @Nullable Object get(String name, @Nullable Object otherwise) {
    return values.getOrDefault(name, otherwise);
  }

  /** False unless it is given. */
  boolean flag(String name) {
    return Values.isTrue(values.get(name));
  }

  String string(String name) {
    return Values.string(get(name));
  }

  /** Null if it is none or not given. */
  @Nullable String optionalString(String name) {
    return values.get(name) == null ? null : string(name);
  }

  long integer(String name, long otherwise) {
    return values.get(name) == null ? otherwise : Values.integer(get(name));
  }
}
