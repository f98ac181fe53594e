package org.estafette.simulation;

import java.util.List;
import org.estafette.memory.FlatVector;

/** Mean and spread of the workers' parameters. */
public final class Consensus {
  private final FlatVector mean;
  private final FlatVector difference;

  /**
   * @param template a vector of the model's length and precision
   */
  public Consensus(FlatVector template) {
    this.mean = template.precision().zeros(template.length());
    this.difference = template.precision().zeros(template.length());
  }

  /** x̄, the mean of the workers' parameters; valid until the next call. */
  public FlatVector mean(List<FlatVector> all) {
    mean.fill(0);
    for (FlatVector x : all) {
      mean.axpy(1.0 / all.size(), x);
    }
    return mean;
  }

  /** Ξ² = (1/n)·Σ_i ‖x̄ − x_i‖². */
  public double distance2(List<FlatVector> all) {
    FlatVector centre = mean(all);
    double sum = 0;
    for (FlatVector x : all) {
      difference.difference(x, centre);
      sum += difference.squaredNorm();
    }
    return sum / all.size();
  }
}
