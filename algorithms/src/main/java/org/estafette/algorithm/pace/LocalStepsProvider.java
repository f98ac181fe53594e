package org.estafette.algorithm.pace;

import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;

/** Creates a schedule of local steps; {@code estafette.local-steps.schedule} gives its name. */
@API(status = API.Status.STABLE)
public interface LocalStepsProvider extends MethodProvider {
  /**
   * The schedule.
   *
   * @param count H: {@code estafette.local-steps.count}
   * @throws IllegalArgumentException if options conflict; the message should name them
   */
  LocalSteps create(int count, OptionValues options);
}
