package org.estafette.algorithm.method;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.estafette.notice.Texts;
import org.estafette.topology.NameSuggestion;

/**
 * All methods of one kind, by name: the built-in ones, and those that jars on the class path
 * register in the same way (a provider in {@code META-INF/services}).
 *
 * @param <P> the kind's interface
 */
public final class Methods<P extends MethodProvider> {
  private final TreeMap<String, P> byName = new TreeMap<>();

  private Methods() {}

  /**
   * The methods of a kind.
   *
   * @throws IllegalStateException if two of them have the same name
   */
  public static <P extends MethodProvider> Methods<P> of(Class<P> kind) {
    return of(kind, EnumSet.allOf(StrategyKind.class));
  }

  /** The methods of a kind that can be used with the strategy. */
  public static <P extends MethodProvider> Methods<P> of(Class<P> kind, StrategyKind strategy) {
    return of(kind, Set.of(strategy));
  }

  private static <P extends MethodProvider> Methods<P> of(
      Class<P> kind, Set<StrategyKind> strategies) {
    Methods<P> methods = new Methods<>();
    for (P provider : ServiceLoader.load(kind)) {
      if (Collections.disjoint(provider.methodInfo().strategies(), strategies)) {
        continue;
      }
      P other = methods.byName.put(provider.methodInfo().name(), provider);
      if (other != null) {
        throw new IllegalStateException(
            Texts.format(
                "%s and %s both have the name \"%s\" (expected one %s of each name on the class"
                    + " path)",
                other.getClass().getName(),
                provider.getClass().getName(),
                provider.methodInfo().name(),
                kind.getSimpleName()));
      }
    }
    return methods;
  }

  public List<P> all() {
    return List.copyOf(byName.values());
  }

  public List<String> names() {
    return List.copyOf(byName.keySet());
  }

  public Optional<P> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /**
   * The method with that name.
   *
   * @throws IllegalArgumentException if there is none; the message lists all names and suggests the
   *     nearest
   */
  public P get(String name) {
    return find(name)
        .orElseThrow(() ->
            new IllegalArgumentException(
                Texts.format(
                    "%s (expected one of %s; did you mean %s?)",
                    name, String.join(", ", names()), NameSuggestion.nearest(name, names()))));
  }

  /**
   * The options of all methods, by name. Methods may declare the same name with different types or
   * defaults; the declaration that most of them share comes first.
   */
  public SortedMap<String, List<Option<?>>> options() {
    SortedMap<String, List<Option<?>>> options = new TreeMap<>();
    for (P provider : all()) {
      for (Option<?> option : provider.methodInfo().options()) {
        options.computeIfAbsent(option.name(), name -> new ArrayList<>()).add(option);
      }
    }
    for (List<Option<?>> declarations : options.values()) {
      List<String> meanings = declarations.stream().map(Option::meaning).toList();
      declarations.sort(
          Comparator.<Option<?>>comparingInt(o -> -Collections.frequency(meanings, o.meaning()))
              .thenComparing(Option::overridesDefault));
    }
    return options;
  }
}
