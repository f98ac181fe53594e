package org.estafette.bench.nodes;

import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DataTransformProvider;

/** Makes a tiny model's step as long as a large one's, without using a core. */
public final class SleepingSteps implements DataTransformProvider {
  /** The system property with the milliseconds of a step. */
  static final String MILLIS = "estafette.bench.step";

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("sleeping", "Each step sleeps first.");
  }

  @Override
  public DataTransform create(Dataset data, OptionValues options) {
    return (_, _, _, _) -> {
      try {
        Thread.sleep(Long.getLong(MILLIS, 0));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    };
  }
}
