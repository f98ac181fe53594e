package org.estafette.format.tokenizer.jinja;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A filter, test or method.
 *
 * @param parameters the names of its arguments, in order
 * @param body computes the result from the value that it is applied to
 * @param <T> the type of that value
 */
record Builtin<T extends @Nullable Object>(List<String> parameters, Body<T> body) {
  @FunctionalInterface
  interface Body<T extends @Nullable Object> {
    @Nullable Object apply(T value, Arguments arguments);
  }

  static <T extends @Nullable Object> Builtin<T> builtin(Body<T> body, String... parameters) {
    return new Builtin<>(List.of(parameters), body);
  }

  @SuppressWarnings("NullAway") // It does not see that T itself is nullable for filters and tests.
  @Nullable Object call(
      String name,
      @Nullable T value,
      List<@Nullable Object> arguments,
      Map<String, @Nullable Object> named) {
    return body.apply(value, new Arguments(name, arguments, named, parameters));
  }
}
