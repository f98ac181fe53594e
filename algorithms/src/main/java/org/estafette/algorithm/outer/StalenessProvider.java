package org.estafette.algorithm.outer;

import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;

/**
 * Creates a staleness policy; {@code estafette.staleness.policy} gives its name, or names its
 * class. One without options needs no provider: the configuration can name a {@link
 * StalenessPolicy} directly.
 */
@API(status = API.Status.STABLE)
public interface StalenessProvider extends MethodProvider {
  /**
   * The policy. The limit {@code staleness.max} is added to it.
   *
   * @throws IllegalArgumentException if options conflict; the message should name them
   */
  StalenessPolicy create(OptionValues options);
}
