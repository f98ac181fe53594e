package org.estafette.format.tokenizer.jinja;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A variable scope. Variables set in a loop are local to it. */
final class VariableScope {
  private final @Nullable VariableScope outer;
  private final Map<String, @Nullable Object> variables = new HashMap<>();

  VariableScope(@Nullable VariableScope outer) {
    this.outer = outer;
  }

  void set(String name, @Nullable Object value) {
    variables.put(name, value);
  }

  /** The value, or {@link Undefined}. */
  @Nullable Object get(String name) {
    for (VariableScope scope = this; scope != null; scope = scope.outer) {
      if (scope.variables.containsKey(name)) {
        return scope.variables.get(name);
      }
    }
    return new Undefined(name);
  }
}
