package org.estafette.actor.tokenizer.jinja;

import static org.estafette.actor.tokenizer.jinja.Builtin.of;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Jinja's tests: {@code value is name}. */
final class Tests {
  private Tests() {}

  static boolean holds(
      String name,
      @Nullable Object value,
      List<@Nullable Object> arguments,
      Map<String, @Nullable Object> named) {
    return Values.isTrue(test(name).call(name, value, arguments, named));
  }

  private static Builtin<@Nullable Object> test(String name) {
    return switch (name) {
      case "defined" -> of((v, a) -> !(v instanceof Undefined));
      case "undefined" -> of((v, a) -> v instanceof Undefined);
      case "none", "None" -> of((v, a) -> v == null);
      case "string" -> of((v, a) -> Values.plain(v) instanceof String);
      case "number" -> of((v, a) -> Values.isNumber(v));
      case "integer" -> of((v, a) -> Values.isInteger(v) && !(v instanceof Boolean));
      case "float" -> of((v, a) -> v instanceof Double);
      case "boolean" -> of((v, a) -> v instanceof Boolean);
      case "true", "True" -> of((v, a) -> Boolean.TRUE.equals(v));
      case "false", "False" -> of((v, a) -> Boolean.FALSE.equals(v));
      case "mapping" -> of((v, a) -> v instanceof Map);
      case "sequence" -> of((v, a) -> hasItems(v));
      case "iterable" -> of((v, a) -> hasItems(v) || v instanceof View || v instanceof Generator);
      case "callable" -> of((v, a) -> v instanceof Function || v instanceof Undefined);
      case "odd" -> of((v, a) -> Values.equal(Arithmetic.remainder(v, 2L), 1L));
      case "even" -> of((v, a) -> Values.equal(Arithmetic.remainder(v, 2L), 0L));
      case "divisibleby" ->
          of((v, a) -> Values.equal(Arithmetic.remainder(v, a.get("num")), 0L), "num");
      case "sameas" -> of((v, a) -> isSame(v, a.get("other")), "other");
      case "in" -> of((v, a) -> Values.contains(a.get("seq"), v), "seq");
      case "==", "eq", "equalto" -> comparison("==");
      case "!=", "ne" -> comparison("!=");
      case ">", "gt", "greaterthan" -> comparison(">");
      case "<", "lt", "lessthan" -> comparison("<");
      case ">=", "ge" -> comparison(">=");
      case "<=", "le" -> comparison("<=");
      default -> throw new IllegalArgumentException("the template has an unknown test: " + name);
    };
  }

  private static Builtin<@Nullable Object> comparison(String operator) {
    return of((v, a) -> Values.compare(operator, v, a.get("other")), "other");
  }

  private static boolean hasItems(@Nullable Object value) {
    return Members.isSequence(value) || value instanceof Map || value instanceof Undefined;
  }

  @SuppressWarnings("ReferenceEquality") // That is the test.
  private static boolean isSame(@Nullable Object a, @Nullable Object b) {
    return a instanceof Boolean || a instanceof Long || a instanceof String ? a.equals(b) : a == b;
  }
}
