package org.example;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.LocalStepsProvider;

/** A local-step schedule that grows from one to H over the run. */
@AutoService(LocalStepsProvider.class)
public final class GrowingSteps implements LocalStepsProvider {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("growing", "Grows from one step to the count over the run.");
  }

  @Override
  public LocalSteps create(int count, OptionValues options) {
    return new LocalSteps() {
      @Override
      public int fastest() {
        return count;
      }

      @Override
      public int steps(double speed, double fastestSpeed) {
        return count;
      }

      @Override
      public int steps(double speed, double fastestSpeed, double done) {
        return Math.max(1, (int) Math.ceil(done * count));
      }
    };
  }
}
