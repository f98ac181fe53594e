package org.example;

import org.estafette.algorithm.outer.OuterRule;
import org.estafette.kernel.LinearStep;

public final class Halving implements OuterRule {
  @Override
  public LinearStep step(long counter, double weight) {
    return LinearStep.plain((counter < 100 ? 0.7 : 0.35) * weight);
  }

  @Override
  public boolean keepsMomentum() {
    return false;
  }

  @Override
  public boolean keepsBuffer() {
    return false;
  }

  @Override
  public double displacement(double weight) {
    return 0.35 * weight;
  }
}
