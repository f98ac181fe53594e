package org.example;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.schedule.LearningRateProvider;
import org.estafette.algorithm.train.LearningRate;

/** A learning-rate schedule that halves the rate halfway through the run. */
@AutoService(LearningRateProvider.class)
public final class StepDecay implements LearningRateProvider {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("step", "Halves the rate halfway through the run.");
  }

  @Override
  public LearningRate create(double peak, double steps, OptionValues options) {
    return at -> at < steps / 2 ? peak : peak / 2;
  }
}
