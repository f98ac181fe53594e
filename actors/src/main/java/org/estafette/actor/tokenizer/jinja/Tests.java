package org.estafette.actor.tokenizer.jinja;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Jinja's tests: {@code value is name}. */
final class Tests {
  private Tests() {}

  static boolean holds(String name, @Nullable Object value, List<@Nullable Object> arguments) {
    return switch (name) {
      case "defined" -> !(value instanceof Undefined);
      case "undefined" -> value instanceof Undefined;
      case "none", "None" -> value == null;
      case "string" -> value instanceof String;
      case "number" -> value instanceof Number;
      case "integer" -> value instanceof Long;
      case "float" -> value instanceof Double;
      case "boolean" -> value instanceof Boolean;
      case "true", "True" -> Boolean.TRUE.equals(value);
      case "false", "False" -> Boolean.FALSE.equals(value);
      case "mapping" -> value instanceof Map;
      case "sequence", "iterable" ->
          value instanceof Collection || value instanceof Map || value instanceof String;
      case "callable" -> value instanceof Function;
      case "odd" -> Math.floorMod(Values.integer(value), 2L) == 1;
      case "even" -> Math.floorMod(Values.integer(value), 2L) == 0;
      case "in" -> Values.contains(arguments.getFirst(), value);
      case "equalto", "eq", "sameas" -> Values.equal(value, arguments.getFirst());
      case "ne" -> !Values.equal(value, arguments.getFirst());
      case "gt", "greaterthan" -> Values.compare(">", value, arguments.getFirst());
      case "lt", "lessthan" -> Values.compare("<", value, arguments.getFirst());
      case "ge" -> Values.compare(">=", value, arguments.getFirst());
      case "le" -> Values.compare("<=", value, arguments.getFirst());
      default -> throw new IllegalArgumentException("the template has an unknown test: " + name);
    };
  }
}
