package org.estafette.algorithm.pace;

import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;

/**
 * Creates a shard choice; {@code estafette.shards.choice} gives its name, or names its class. One
 * without options needs no provider: the configuration can name a {@link ShardChoice} directly.
 */
@API(status = API.Status.STABLE)
public interface ShardChoiceProvider extends MethodProvider {
  /**
   * The choice, for one server.
   *
   * @throws IllegalArgumentException if options conflict; the message should name them
   */
  ShardChoice create(OptionValues options);
}
