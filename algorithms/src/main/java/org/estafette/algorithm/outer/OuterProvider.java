package org.estafette.algorithm.outer;

import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.Precision;

/**
 * Creates an outer optimizer. {@code estafette.outer.rule} gives its name or its class, which must
 * be public and have a public no-argument constructor.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface OuterProvider extends MethodProvider {
  /**
   * A new optimizer.
   *
   * @throws IllegalArgumentException if an option is invalid; the message should name it
   */
  OuterOptimizer create(Request request);

  /**
   * Whether the rule averages the pushes it collects, so that pushes need no smaller weight when
   * there are many workers.
   */
  default boolean averages() {
    return false;
  }

  /** Whether to warn users that the default inner and outer rates need tuning. */
  default boolean needsRateSearch() {
    return false;
  }

  /**
   * For a rule that collects N pushes and takes one step for all of them: the rule of that step,
   * which is then applied to the result of an aggregation rule over the N pushes. Empty if each
   * push moves the parameters.
   */
  default Optional<OuterProvider> stepOfBuffer() {
    return Optional.empty();
  }

  /**
   * The settings with which to create an optimizer.
   *
   * @param length number of parameters
   * @param precision of parameters and pushes; float32 in runs
   * @param rate {@code estafette.outer.rate}
   * @param momentum {@code estafette.outer.momentum}
   * @param weightDecay {@code estafette.outer.weight-decay}
   * @param options {@code estafette.outer.options}, as text
   * @param workers pushes that arrive while each worker sends one; 1 in synchronous rounds
   * @param values of the options that {@link #methodInfo} declares
   */
  record Request(
      long length,
      Precision precision,
      double rate,
      double momentum,
      double weightDecay,
      Map<String, String> options,
      int workers,
      OptionValues values) {
    public Request {
      options = Map.copyOf(options);
    }

    /** The value of an option that the rule declares. */
    public <T> T get(Option<T> option) {
      return values.get(option);
    }

    /**
     * A numeric option, or {@code otherwise} if it is not set.
     *
     * @throws IllegalArgumentException if it is not a number
     */
    public double number(String name, double otherwise) {
      String value = options.get(name);
      try {
        return value == null ? otherwise : Double.parseDouble(value);
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(name + "=" + value + " (expected a number)", e);
      }
    }
  }
}
