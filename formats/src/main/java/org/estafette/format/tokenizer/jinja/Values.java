package org.estafette.format.tokenizer.jinja;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Conversions and comparisons with Python's semantics. Integers are longs, other numbers doubles,
 * and null is None.
 */
final class Values {
  private Values() {}

  static boolean isTrue(@Nullable Object value) {
    return switch (plain(value)) {
      case null -> false;
      case Boolean b -> b;
      case Undefined u -> false;
      case String s -> !s.isEmpty();
      case Number n -> n.doubleValue() != 0;
      case List<?> l -> !l.isEmpty();
      case CollectionView v -> !v.elements().isEmpty();
      case Map<?, ?> m -> !m.isEmpty();
      default -> true;
    };
  }

  static @Nullable Object plain(@Nullable Object value) {
    return value instanceof Markup markup ? markup.text() : value;
  }

  /** The value as a template writes it. */
  static String text(@Nullable Object value) {
    return switch (plain(value)) {
      case String s -> s;
      case Undefined u -> "";
      case null, default -> PythonText.of(value);
    };
  }

  static boolean isNumber(@Nullable Object value) {
    return value instanceof Number || value instanceof Boolean;
  }

  static boolean isInteger(@Nullable Object value) {
    return isNumber(value) && !(value instanceof Double);
  }

  static boolean equal(@Nullable Object a, @Nullable Object b) {
    if (isNumber(a) && isNumber(b)) {
      return isInteger(a) && isInteger(b) ? integer(a) == integer(b) : number(a) == number(b);
    }
    if (a instanceof List<?> l && b instanceof List<?> m) {
      return l instanceof Tuple == m instanceof Tuple
          && l.size() == m.size()
          && IntStream.range(0, l.size()).allMatch(i -> equal(l.get(i), m.get(i)));
    }
    if (a instanceof Map<?, ?> l && b instanceof Map<?, ?> m) {
      return l.keySet().equals(m.keySet())
          && l.keySet().stream().allMatch(key -> equal(l.get(key), m.get(key)));
    }
    return (a instanceof Undefined && b instanceof Undefined) || Objects.equals(plain(a), plain(b));
  }

  static boolean compare(String operator, @Nullable Object a, @Nullable Object b) {
    return switch (operator) {
      case "==" -> equal(a, b);
      case "!=" -> !equal(a, b);
      case "in" -> contains(b, a);
      case "not in" -> !contains(b, a);
      case "<" -> order(a, b) < 0;
      case "<=" -> order(a, b) <= 0;
      case ">" -> order(a, b) > 0;
      default -> order(a, b) >= 0;
    };
  }

  static int order(@Nullable Object a, @Nullable Object b) {
    if (plain(a) instanceof String s && plain(b) instanceof String t) {
      return Arrays.compare(s.codePoints().toArray(), t.codePoints().toArray());
    }
    if (a instanceof List<?> l && b instanceof List<?> m) {
      for (int i = 0; i < Math.min(l.size(), m.size()); i++) {
        if (!equal(l.get(i), m.get(i))) {
          return order(l.get(i), m.get(i));
        }
      }
      return Integer.compare(l.size(), m.size());
    }
    return isInteger(a) && isInteger(b)
        ? Long.compare(integer(a), integer(b))
        : (int) Math.signum(number(a) - number(b));
  }

  static boolean contains(@Nullable Object all, @Nullable Object one) {
    return switch (plain(all)) {
      case String s -> s.contains(string(one));
      case Map<?, ?> m -> m.containsKey(key(one));
      case null, default -> elements(all).stream().anyMatch(element -> equal(element, one));
    };
  }

  /** The value as the key of a map. */
  static @Nullable Object key(@Nullable Object value) {
    if (value instanceof Map || (value instanceof List && !(value instanceof Tuple))) {
      throw typeError("a key", value);
    }
    return plain(value);
  }

  static String string(@Nullable Object value) {
    if (plain(value) instanceof String s) {
      return s;
    }
    throw typeError("a string", value);
  }

  static double number(@Nullable Object value) {
    return switch (value) {
      case Number n -> n.doubleValue();
      case Boolean b -> b ? 1 : 0;
      case null, default -> throw typeError("a number", value);
    };
  }

  static long integer(@Nullable Object value) {
    return switch (value) {
      case Long n -> n;
      case Boolean b -> b ? 1 : 0;
      case BigInteger n -> throw unsupported("calculating with " + n);
      case null, default -> throw typeError("an integer", value);
    };
  }

  static Map<?, ?> map(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return map;
    }
    throw typeError("a map", value);
  }

  /** A copy of the elements of a list, the keys of a map, the characters of a text. */
  static List<@Nullable Object> elements(@Nullable Object value) {
    List<@Nullable Object> all = new ArrayList<>();
    switch (plain(value)) {
      case List<?> l -> all.addAll(l);
      case CollectionView v -> all.addAll(v.elements());
      case LazyItems g -> g.iterator().forEachRemaining(all::add);
      case Map<?, ?> m -> all.addAll(m.keySet());
      case String s -> s.codePoints().mapToObj(Character::toString).forEach(all::add);
      case Undefined u -> {}
      case null, default -> throw typeError("a list", value);
    }
    return all;
  }

  static long length(@Nullable Object value) {
    return switch (plain(value)) {
      case String s -> s.codePointCount(0, s.length());
      case List<?> l -> l.size();
      case LazyItems g -> throw typeError("a list", value);
      case null, default -> elements(value).size();
    };
  }

  static IllegalArgumentException typeError(String expected, @Nullable Object value) {
    String seen =
        switch (value) {
          case Undefined u -> u.name() + " is undefined";
          case LazyItems g -> "a filter's result without | list";
          case Function f -> "a function";
          case Namespace n -> "a namespace";
          case CollectionView v -> v.name();
          case null, default -> text(value);
        };
    return new IllegalArgumentException(seen + " (the template expects " + expected + ")");
  }

  static IllegalArgumentException unsupported(String what) {
    return new IllegalArgumentException("the template uses " + what + ", which is not supported");
  }
}
