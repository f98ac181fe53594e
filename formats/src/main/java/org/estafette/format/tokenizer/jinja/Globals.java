package org.estafette.format.tokenizer.jinja;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The functions that every template can call. */
final class Globals {
  /** The limit of Jinja's sandbox. */
  private static final int MAX_RANGE = 100_000;

  private Globals() {}

  static VariableScope scope() {
    VariableScope scope = new VariableScope(null);
    scope.set("range", (Function) Globals::range);
    scope.set("dict", (Function) Globals::dict);
    scope.set("namespace", (Function) Globals::namespace);
    for (String name : List.of("cycler", "joiner", "lipsum")) {
      scope.set(name, Members.unsupported(name));
    }
    return scope;
  }

  private static CollectionView range(
      List<@Nullable Object> arguments, Map<String, @Nullable Object> named) {
    Arguments given =
        new Arguments(
            "range",
            arguments,
            named,
            arguments.size() > 1 ? List.of("start", "stop", "step") : List.of("stop"));
    long stop = Values.integer(given.get("stop"));
    long step = Values.integer(given.get("step", 1L));
    if (step == 0) {
      throw Values.typeError("a range step other than 0", step);
    }
    List<@Nullable Object> all = new ArrayList<>();
    for (long i = Values.integer(given.get("start", 0L));
        step > 0 ? i < stop : i > stop;
        i += step) {
      if (all.size() == MAX_RANGE) {
        throw Values.unsupported("a range of more than " + MAX_RANGE + " numbers");
      }
      all.add(i);
    }
    return new CollectionView("range", all);
  }

  private static Map<@Nullable Object, @Nullable Object> dict(
      List<@Nullable Object> arguments, Map<String, @Nullable Object> named) {
    Object first =
        new Arguments("dict", arguments, Map.of(), List.of("from")).get("from", Map.of());
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    for (Object entry : first instanceof Map<?, ?> m ? Members.pairs(m) : Values.elements(first)) {
      List<@Nullable Object> pair = Values.elements(entry);
      if (pair.size() != 2) {
        throw Values.typeError("a key and a value", entry);
      }
      map.put(Values.key(pair.get(0)), pair.get(1));
    }
    map.putAll(named);
    return map;
  }

  private static Namespace namespace(
      List<@Nullable Object> arguments, Map<String, @Nullable Object> named) {
    Map<String, @Nullable Object> attributes = new HashMap<>();
    dict(arguments, named).forEach((key, value) -> attributes.put(Values.string(key), value));
    return new Namespace(attributes);
  }
}
