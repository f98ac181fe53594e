package org.estafette.algorithm.data;

import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;

/**
 * Creates a data order; {@code estafette.data.order} gives its name, or names its class. One
 * without options needs no provider: the configuration can name a {@link DataOrder} directly.
 */
@API(status = API.Status.STABLE)
public interface DataOrderProvider extends MethodProvider {
  /**
   * The order.
   *
   * @throws IllegalArgumentException if options conflict; the message should name them
   */
  DataOrder create(OptionValues options);
}
