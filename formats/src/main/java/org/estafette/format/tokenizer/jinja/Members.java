package org.estafette.format.tokenizer.jinja;

import static org.estafette.format.tokenizer.jinja.Builtin.builtin;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Attributes, elements and methods of values, as in Jinja's immutable sandbox. */
final class Members {
  /** Methods that the sandbox hides, because they change a list or a map. */
  private static final Set<String> CHANGE_MAPS =
      Set.of("clear", "pop", "popitem", "setdefault", "update");

  private Members() {}

  /** {@code value.name}: a method, or else an entry. */
  static @Nullable Object attribute(@Nullable Object value, String name) {
    Object method = method(value, name);
    return method != null ? method : item(value, name);
  }

  /** {@code value[key]}: an entry, or else a method; {@link Undefined} if there is neither. */
  static @Nullable Object item(@Nullable Object value, @Nullable Object given) {
    Object key = Values.plain(given);
    if (value instanceof Undefined u) {
      throw new IllegalArgumentException(
          u.name() + " is undefined (the template asks for its " + Values.text(key) + ")");
    }
    Object entries = value instanceof Namespace n ? n.attributes() : value;
    if (entries instanceof Map<?, ?> map && map.containsKey(key)) {
      return map.get(key);
    }
    if (Values.isInteger(key) && isSequence(value)) {
      List<?> all = value instanceof List<?> list ? list : Values.elements(value);
      long index = Values.integer(key);
      long position = index < 0 ? all.size() + index : index;
      return position >= 0 && position < all.size()
          ? all.get((int) position)
          : new Undefined("element " + index);
    }
    Object method = key instanceof String name ? method(value, name) : null;
    return method != null ? method : new Undefined(Values.text(key));
  }

  /** What a path such as {@code function.name} leads to; the value itself for none. */
  static @Nullable Object path(@Nullable Object value, @Nullable Object path) {
    if (!(path instanceof String names)) {
      return path == null ? value : item(value, path);
    }
    Object found = value;
    for (String name : names.split("\\.", -1)) {
      found = item(found, name.matches("\\d{1,9}") ? (Object) Long.valueOf(name) : name);
    }
    return found;
  }

  static boolean isSequence(@Nullable Object value) {
    return Values.plain(value) instanceof String
        || value instanceof List
        || (value instanceof CollectionView view && view.isRange());
  }

  /** {@code value[from:to:step]}. */
  static Object slice(@Nullable Object value, List<@Nullable Object> bounds) {
    if (!isSequence(value)) {
      throw Values.typeError("a list or a string to slice", value);
    }
    List<@Nullable Object> all = Values.elements(value);
    Object given = bounds.size() > 2 ? bounds.get(2) : null;
    int step = given == null ? 1 : Math.clamp(Values.integer(given), -1 << 30, 1 << 30);
    if (step == 0) {
      throw Values.typeError("a slice step other than 0", given);
    }
    int size = all.size();
    int from = bound(bounds.get(0), size, step > 0 ? 0 : size - 1, step);
    int to = bound(bounds.get(1), size, step > 0 ? size : -1, step);
    List<@Nullable Object> slice = new ArrayList<>();
    for (int i = from; step > 0 ? i < to : i > to; i += step) {
      slice.add(all.get(i));
    }
    return switch (value) {
      case String s -> Filters.joined(slice, "");
      case Markup m -> new Markup(Filters.joined(slice, ""));
      case Tuple t -> new Tuple(slice);
      case CollectionView v -> new CollectionView(v.name(), slice);
      case null, default -> slice;
    };
  }

  private static int bound(@Nullable Object given, int size, int otherwise, int step) {
    if (given == null) {
      return otherwise;
    }
    long at = Values.integer(given);
    return Math.clamp(at < 0 ? at + size : at, step > 0 ? 0 : -1, step > 0 ? size : size - 1);
  }

  /** Null if the value's type has no method of this name. */
  private static @Nullable Object method(@Nullable Object value, String name) {
    return switch (value) {
      case String s -> Strings.method(s, name);
      case Markup m when Strings.method(m.text(), name) != null ->
          unsupported(name + " after safe");
      case Map<?, ?> m when CHANGE_MAPS.contains(name) -> new Undefined(name);
      case Map<?, ?> m -> bound(name, m, mapMethod(name));
      case List<?> l -> bound(name, l, listMethod(name));
      case null, default -> null;
    };
  }

  static <T> @Nullable Function bound(String name, T value, @Nullable Builtin<T> method) {
    return method == null ? null : (arguments, named) -> method.call(name, value, arguments, named);
  }

  private static @Nullable Builtin<Map<?, ?>> mapMethod(String name) {
    return switch (name) {
      case "items" -> builtin((m, a) -> new CollectionView("dict_items", pairs(m)));
      case "keys" -> builtin((m, a) -> new CollectionView("dict_keys", Values.elements(m)));
      case "values" ->
          builtin((m, a) -> new CollectionView("dict_values", new ArrayList<>(m.values())));
      case "copy" -> builtin((m, a) -> m);
      case "get" ->
          builtin(
              (m, a) -> {
                Object key = Values.key(a.get("key"));
                return m.containsKey(key) ? m.get(key) : a.get("default", null);
              },
              "key",
              "default");
      default -> null;
    };
  }

  private static @Nullable Builtin<List<?>> listMethod(String name) {
    return switch (name) {
      case "copy" -> builtin((l, a) -> l);
      case "count" -> builtin((l, a) -> positions(l, a.get("value")).count(), "value");
      case "index" ->
          builtin(
              (l, a) ->
                  positions(l, a.get("value"))
                      .findFirst()
                      .orElseThrow(
                          () -> Values.typeError("an element of the list", a.get("value"))),
              "value");
      default -> null;
    };
  }

  private static LongStream positions(List<?> list, @Nullable Object value) {
    return LongStream.range(0, list.size()).filter(i -> Values.equal(list.get((int) i), value));
  }

  static List<@Nullable Object> pairs(Map<?, ?> map) {
    List<@Nullable Object> pairs = new ArrayList<>();
    map.forEach((key, value) -> pairs.add(new Tuple(Arrays.asList(key, value))));
    return pairs;
  }

  /** A function that exists in Python, and is refused when it is called. */
  static Function unsupported(String name) {
    return (arguments, named) -> {
      throw Values.unsupported(name + "()");
    };
  }
}
