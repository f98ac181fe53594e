package org.estafette.algorithm.method;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apiguardian.api.API;

/**
 * Describes a method to the configuration, its checks and the reference.
 *
 * <p>Methods may use the same option names. Each reads them with its own type, range and default,
 * except that {@code outer.rate}, {@code outer.momentum} and {@code outer.weight-decay} keep their
 * ranges.
 *
 * @param name in the configuration
 * @param summary one sentence for the reference; empty for a user's own class
 * @param strategies the strategies it can be used with
 * @param options what can be set
 */
@API(status = API.Status.STABLE)
public record MethodInfo(
    String name, String summary, Set<StrategyKind> strategies, List<Option<?>> options) {
  public MethodInfo {
    strategies = Set.copyOf(strategies);
    options = List.copyOf(options);
  }

  /** A method for all strategies. */
  public static MethodInfo of(String name, String summary, Option<?>... options) {
    return new MethodInfo(name, summary, EnumSet.allOf(StrategyKind.class), List.of(options));
  }

  /** The same method, restricted to these strategies. */
  public MethodInfo only(StrategyKind first, StrategyKind... others) {
    return new MethodInfo(name, summary, EnumSet.of(first, others), options);
  }
}
