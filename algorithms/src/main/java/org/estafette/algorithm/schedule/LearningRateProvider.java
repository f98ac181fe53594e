package org.estafette.algorithm.schedule;

import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.train.LearningRate;

/** Creates a learning-rate schedule; {@code estafette.schedule.kind} gives its name. */
@API(status = API.Status.STABLE)
public interface LearningRateProvider extends MethodProvider {
  /**
   * The schedule.
   *
   * @param peak the largest rate: {@code estafette.inner.rate}
   * @param steps local steps of the whole run, or of a shard, at least 2
   * @throws IllegalArgumentException if options conflict; the message should name them
   */
  LearningRate create(double peak, double steps, OptionValues options);
}
