package org.estafette.format.tokenizer.jinja;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/** Python's arithmetic operators, which also join, repeat and format strings and lists. */
final class Arithmetic {
  /** Keeps a template from filling the memory with one repetition. */
  private static final int MAX_REPEATED = 1 << 24;

  private Arithmetic() {}

  static Object add(@Nullable Object a, @Nullable Object b) {
    if (Values.plain(a) instanceof String s) {
      String t = Values.string(b);
      return a instanceof Markup || b instanceof Markup
          ? new Markup(Markup.escaped(a) + Markup.escaped(b))
          : s + t;
    }
    if (a instanceof List<?> l
        && b instanceof List<?> m
        && l instanceof Tuple == m instanceof Tuple) {
      List<@Nullable Object> both = l instanceof Tuple ? new Tuple(l) : new ArrayList<>(l);
      both.addAll(m);
      return both;
    }
    return calculate(a, b, Math::addExact, Double::sum);
  }

  static Object subtract(@Nullable Object a, @Nullable Object b) {
    return calculate(a, b, Math::subtractExact, (x, y) -> x - y);
  }

  static Object multiply(@Nullable Object a, @Nullable Object b) {
    if (Values.isInteger(a) && (b instanceof String || b instanceof List)) {
      return multiply(b, a);
    }
    if (!(a instanceof String || a instanceof List)) {
      return calculate(a, b, Math::multiplyExact, (x, y) -> x * y);
    }
    long times = Math.max(0, Values.integer(b));
    if (times > MAX_REPEATED / Math.max(1, Values.length(a))) {
      throw Values.unsupported(times + " repetitions");
    }
    if (a instanceof String s) {
      return s.repeat((int) times);
    }
    List<@Nullable Object> all = new ArrayList<>();
    Collections.nCopies((int) times, Values.elements(a)).forEach(all::addAll);
    return a instanceof Tuple ? new Tuple(all) : all;
  }

  static Object divide(@Nullable Object a, @Nullable Object b) {
    return Values.number(a) / Values.number(divisor(b));
  }

  static Object floorDivide(@Nullable Object a, @Nullable Object b) {
    return calculate(a, divisor(b), Math::floorDiv, (x, y) -> Math.rint((x - modulo(x, y)) / y));
  }

  static Object remainder(@Nullable Object a, @Nullable Object b) {
    return a instanceof String format
        ? Strings.percent(format, b instanceof Tuple all ? all : Collections.singletonList(b))
        : calculate(a, divisor(b), Math::floorMod, Arithmetic::modulo);
  }

  static Object power(@Nullable Object a, @Nullable Object b) {
    return Values.number(b) < 0
        ? Math.pow(Values.number(divisor(a)), Values.number(b))
        : calculate(a, b, (x, y) -> Math.powExact(x, Math.toIntExact(y)), Math::pow);
  }

  private static double modulo(double x, double y) {
    double rest = x % y;
    return rest == 0 ? Math.copySign(0, y) : (rest < 0) == (y < 0) ? rest : rest + y;
  }

  private static @Nullable Object divisor(@Nullable Object value) {
    if (Values.number(value) == 0) {
      throw Values.typeError("a divisor other than 0", value);
    }
    return value;
  }

  private static Object calculate(
      @Nullable Object a,
      @Nullable Object b,
      LongBinaryOperator integers,
      DoubleBinaryOperator others) {
    if (!Values.isInteger(a) || !Values.isInteger(b)) {
      return others.applyAsDouble(Values.number(a), Values.number(b));
    }
    try {
      return integers.applyAsLong(Values.integer(a), Values.integer(b));
    } catch (ArithmeticException e) {
      throw Values.unsupported("an integer of more than 64 bits");
    }
  }
}
