package org.estafette.algorithm.data;

import java.lang.reflect.InvocationTargetException;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;

/**
 * Creates a built-in or user-defined dataset. {@code estafette.data.kind} selects it by name or by
 * class name; the class must be public and have a public no-argument constructor. It is called once
 * on every node, and must return the same dataset everywhere for the same request.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface DatasetProvider extends MethodProvider {
  /**
   * The dataset.
   *
   * @throws IllegalArgumentException if an option is missing or invalid; the message should say
   *     which
   */
  Dataset open(DatasetRequest request);

  /**
   * An instance of the provider of that class name.
   *
   * @throws IllegalArgumentException if there is no such class, or it is not a provider
   */
  static DatasetProvider named(String className) {
    try {
      Class<?> type = Class.forName(className, false, DatasetProvider.class.getClassLoader());
      return type.asSubclass(DatasetProvider.class).getConstructor().newInstance();
    } catch (ClassNotFoundException e) {
      throw refusal(className, "there is no such class on the class path", e);
    } catch (ClassCastException e) {
      throw refusal(className, "it does not implement " + DatasetProvider.class.getName(), e);
    } catch (NoSuchMethodException | IllegalAccessException | InstantiationException e) {
      throw refusal(className, "it is not a public class with a public no-argument constructor", e);
    } catch (InvocationTargetException e) {
      throw refusal(className, "its constructor failed: " + e.getCause(), e);
    } catch (LinkageError e) {
      throw refusal(className, "it cannot be loaded: " + e, e);
    }
  }

  private static IllegalArgumentException refusal(String name, String reason, Throwable cause) {
    return new IllegalArgumentException("dataset class " + name + ": " + reason, cause);
  }
}
