package org.estafette.training.config.key;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.estafette.training.config.setting.ConfigException;

/** Finds the services that the modules under {@code extensions/} offer to the core. */
public final class Extensions {
  private static final ClassValue<List<?>> FOUND =
      new ClassValue<>() {
        @Override
        protected List<?> computeValue(Class<?> service) {
          return ServiceLoader.load(service, service.getClassLoader()).stream()
              .sorted(Comparator.comparing(provider -> provider.type().getName()))
              .map(ServiceLoader.Provider::get)
              .toList();
        }
      };

  private Extensions() {}

  /** All that implement a service, in an order that does not depend on the class path. */
  public static <S> List<S> all(Class<S> service) {
    return FOUND.get(service).stream().map(service::cast).toList();
  }

  /** Whether one of them says yes. */
  public static <S> boolean any(Class<S> service, Predicate<S> question) {
    return all(service).stream().anyMatch(question);
  }

  /** The answers of all of them, one after the other. */
  public static <S, T> Stream<T> gather(Class<S> service, Function<S, List<T>> question) {
    return all(service).stream().map(question).flatMap(List::stream);
  }

  /** The first answer that one of them has; the later ones are not asked. */
  public static <S, T> Optional<T> first(Class<S> service, Function<S, Optional<T>> question) {
    return all(service).stream().map(question).flatMap(Optional::stream).findFirst();
  }

  /** The refusal of a setting that no extension on the class path serves. */
  public static ConfigException missing(String setting) {
    return new ConfigException(
        setting
            + " needs an extension that is not on the class path (expected all jars of a release,"
            + " or the dependency estafette-actors)");
  }
}
