package org.estafette.algorithm.robust;

import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;

/**
 * Creates an aggregation rule; {@code estafette.outer.aggregation.rule} gives its name, or names
 * its class. A rule without options needs no provider: the configuration can name an {@link
 * Aggregation} directly.
 */
@API(status = API.Status.STABLE)
public interface AggregationProvider extends MethodProvider {
  /**
   * The rule, for one thread.
   *
   * @throws IllegalArgumentException if options conflict; the message should name them
   */
  Aggregation create(OptionValues options);
}
