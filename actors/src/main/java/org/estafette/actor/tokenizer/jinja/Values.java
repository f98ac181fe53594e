package org.estafette.actor.tokenizer.jinja;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Operators with Python's semantics. Integers are longs, other numbers doubles. */
final class Values {
  private Values() {}

  static boolean isTrue(@Nullable Object value) {
    return switch (value) {
      case null -> false;
      case Boolean b -> b;
      case Undefined u -> false;
      case String s -> !s.isEmpty();
      case Number n -> n.doubleValue() != 0;
      case Collection<?> c -> !c.isEmpty();
      case Map<?, ?> m -> !m.isEmpty();
      default -> true;
    };
  }

  /** The value as a template writes it. */
  static String text(@Nullable Object value) {
    return switch (value) {
      case null -> "None";
      case Boolean b -> b ? "True" : "False";
      case List<?> l -> JsonText.python(l);
      case Map<?, ?> m -> JsonText.python(m);
      default -> value.toString();
    };
  }

  static boolean equal(@Nullable Object a, @Nullable Object b) {
    return a instanceof Number x && b instanceof Number y
        ? x.doubleValue() == y.doubleValue()
        : Objects.equals(a, b);
  }

  static boolean compare(String operator, @Nullable Object a, @Nullable Object b) {
    if (operator.equals("==") || operator.equals("!=")) {
      return equal(a, b) == operator.equals("==");
    }
    int order =
        a instanceof String s && b instanceof String t
            ? s.compareTo(t)
            : Double.compare(number(a), number(b));
    return switch (operator) {
      case "<" -> order < 0;
      case "<=" -> order <= 0;
      case ">" -> order > 0;
      default -> order >= 0;
    };
  }

  static boolean contains(@Nullable Object all, @Nullable Object one) {
    return switch (all) {
      case String s -> s.contains(text(one));
      case Map<?, ?> m -> m.containsKey(one);
      case Collection<?> c -> c.stream().anyMatch(element -> equal(element, one));
      case null, default -> throw typeError("a string, list or map after \"in\"", all);
    };
  }

  static Object add(@Nullable Object a, @Nullable Object b) {
    if (a instanceof String s && b instanceof String t) {
      return s + t;
    }
    if (a instanceof List<?> l && b instanceof List<?> m) {
      List<@Nullable Object> both = new ArrayList<>(l);
      both.addAll(m);
      return both;
    }
    return a instanceof Long x && b instanceof Long y
        ? (Object) (x + y)
        : (Object) (number(a) + number(b));
  }

  static Object subtract(@Nullable Object a, @Nullable Object b) {
    return a instanceof Long x && b instanceof Long y
        ? (Object) (x - y)
        : (Object) (number(a) - number(b));
  }

  static Object multiply(@Nullable Object a, @Nullable Object b) {
    if (a instanceof String s && b instanceof Long n) {
      return s.repeat((int) Math.clamp(n, 0, 1 << 16));
    }
    return a instanceof Long x && b instanceof Long y
        ? (Object) (x * y)
        : (Object) (number(a) * number(b));
  }

  static double number(@Nullable Object value) {
    if (value instanceof Number n) {
      return n.doubleValue();
    }
    throw typeError("a number", value);
  }

  static long integer(@Nullable Object value) {
    if (value instanceof Long n) {
      return n;
    }
    throw typeError("an integer", value);
  }

  /** The elements of a list, the keys of a map, the characters of a text. */
  static List<@Nullable Object> elements(@Nullable Object value) {
    return switch (value) {
      case Collection<?> c -> new ArrayList<>(c);
      case Map<?, ?> m -> new ArrayList<>(m.keySet());
      case String s -> new ArrayList<>(s.codePoints().mapToObj(Character::toString).toList());
      case Undefined u -> new ArrayList<>();
      case null, default -> throw typeError("a list", value);
    };
  }

  static IllegalArgumentException typeError(String expected, @Nullable Object value) {
    return new IllegalArgumentException(
        (value instanceof Undefined u ? u.name() + " is undefined" : text(value))
            + " (the template expects "
            + expected
            + ")");
  }
}
