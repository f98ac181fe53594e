package org.estafette.format.tokenizer.jinja;

import static org.estafette.format.tokenizer.jinja.Builtin.builtin;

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
      case "defined" -> builtin((v, a) -> !(v instanceof Undefined));
      case "undefined" -> builtin((v, a) -> v instanceof Undefined);
      case "none", "None" -> builtin((v, a) -> v == null);
      case "string" -> builtin((v, a) -> Values.plain(v) instanceof String);
      case "number" -> builtin((v, a) -> Values.isNumber(v));
      case "integer" -> builtin((v, a) -> Values.isInteger(v) && !(v instanceof Boolean));
      case "float" -> builtin((v, a) -> v instanceof Double);
      case "boolean" -> builtin((v, a) -> v instanceof Boolean);
      case "true", "True" -> builtin((v, a) -> Boolean.TRUE.equals(v));
      case "false", "False" -> builtin((v, a) -> Boolean.FALSE.equals(v));
      case "mapping" -> builtin((v, a) -> v instanceof Map);
      case "sequence" -> builtin((v, a) -> hasItems(v));
      case "iterable" ->
          builtin((v, a) -> hasItems(v) || v instanceof CollectionView || v instanceof LazyItems);
      case "callable" -> builtin((v, a) -> v instanceof Function || v instanceof Undefined);
      case "odd" -> builtin((v, a) -> Values.equal(Arithmetic.remainder(v, 2L), 1L));
      case "even" -> builtin((v, a) -> Values.equal(Arithmetic.remainder(v, 2L), 0L));
      case "divisibleby" ->
          builtin((v, a) -> Values.equal(Arithmetic.remainder(v, a.get("num")), 0L), "num");
      case "sameas" -> builtin((v, a) -> isSame(v, a.get("other")), "other");
      case "in" -> builtin((v, a) -> Values.contains(a.get("seq"), v), "seq");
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
    return builtin((v, a) -> Values.compare(operator, v, a.get("other")), "other");
  }

  private static boolean hasItems(@Nullable Object value) {
    return Members.isSequence(value) || value instanceof Map || value instanceof Undefined;
  }

  @SuppressWarnings("ReferenceEquality") // That is the test.
  private static boolean isSame(@Nullable Object a, @Nullable Object b) {
    return a instanceof Boolean || a instanceof Long || a instanceof String ? a.equals(b) : a == b;
  }
}
