package org.estafette.algorithm.data;

import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;

/**
 * Creates a partition; {@code estafette.data.partition} gives its name, or names its class. One
 * without options needs no provider: the configuration can name a {@link Partition} directly.
 */
@API(status = API.Status.STABLE)
public interface PartitionProvider extends MethodProvider {
  /**
   * The partition, which the dataset receives in its {@link DatasetRequest}.
   *
   * @throws IllegalArgumentException if options conflict; the message should name them
   */
  Partition create(OptionValues options);
}
