package org.estafette.training.config.key;

import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Instantiates classes that a configuration names, with a clear message for each kind of failure.
 */
public final class UserClasses {
  private static final String HELP =
      " (ESTAFETTE_CLASSPATH names their jars or folders; docs/bring-your-own.md)";

  private UserClasses() {}

  /**
   * An instance of the named class, made by its constructor without parameters.
   *
   * @param key configuration key without {@code estafette.}
   * @param otherwise the other values that the key accepts, for messages
   * @throws ConfigException saying which key named the class and what is wrong with it
   */
  public static <T> T instantiate(String className, Class<T> type, String key, String otherwise) {
    return type.cast(
        instantiate(className, key, otherwise, new Class<?>[] {type}, new Class<?>[0]));
  }

  /** An instance of the named class, made by its constructor with these parameters. */
  public static Object instantiate(
      String className,
      String key,
      String otherwise,
      Class<?>[] types,
      Class<?>[] parameters,
      Object... arguments) {
    String given = "estafette." + key + " = " + className;
    try {
      Class<?> found = load(className);
      if (Arrays.stream(types).noneMatch(type -> type.isAssignableFrom(found))) {
        throw new ConfigException(given + " does not implement " + names(types, " or "));
      }
      return found.getConstructor(parameters).newInstance(arguments);
    } catch (ClassNotFoundException e) {
      String expected = otherwise.isEmpty() ? "" : otherwise + ", or ";
      throw new ConfigException(
          given + "; expected " + expected + "a class on the class path" + HELP);
    } catch (NoSuchMethodException | IllegalAccessException | InstantiationException e) {
      throw ConfigException.formatted(
          "%s cannot be instantiated; expected a public class, not abstract, with a public"
              + " constructor (%s)",
          given, names(parameters, ", "));
    } catch (InvocationTargetException e) {
      throw failed(given + ": its constructor failed", e.getCause());
    } catch (ExceptionInInitializerError e) {
      throw failed(given + ": its static initializer failed", e.getCause());
    } catch (LinkageError e) {
      throw unlinked(given, e);
    }
  }

  /** Whether a class of that name exists and has that type. */
  public static boolean isA(String className, Class<?> type) {
    try {
      return type.isAssignableFrom(load(className));
    } catch (ClassNotFoundException | LinkageError e) {
      return false;
    }
  }

  /** Whether a class of that name exists. */
  static boolean exists(String className) {
    return isA(className, Object.class);
  }

  /**
   * Calls a configured method. If it returns null or rejects its arguments, a {@link
   * ConfigException} says so.
   *
   * @param name of the method, or of its class
   */
  public static <T> T call(String key, String name, Supplier<T> call) {
    String given = "estafette." + key + " = " + name;
    try {
      T made = call.get();
      if (made == null) {
        throw new ConfigException(given + " returned null");
      }
      return made;
    } catch (IllegalArgumentException e) {
      throw new ConfigException(given + ": " + e.getMessage(), e);
    } catch (NoClassDefFoundError e) {
      throw unlinked(given, e);
    }
  }

  private static ConfigException unlinked(String given, LinkageError e) {
    return new ConfigException(given + " cannot be loaded: " + e + OptionalLibraries.remedy(e), e);
  }

  private static ConfigException failed(String what, @Nullable Throwable cause) {
    return cause == null
        ? new ConfigException(what)
        : new ConfigException(what + ": " + cause, cause);
  }

  /**
   * Uses the context class loader first, as in tests and notebooks only that one may see the class.
   * No code of the class runs yet: a coordinator may name any, and its type is still unchecked.
   */
  private static Class<?> load(String className) throws ClassNotFoundException {
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    return Class.forName(
        className, false, context != null ? context : UserClasses.class.getClassLoader());
  }

  private static String names(Class<?>[] types, String between) {
    return Arrays.stream(types).map(Class::getName).collect(Collectors.joining(between));
  }
}
