package org.estafette.methods.transform;

/** The norm that limits the perturbation δ of one row. */
public enum Ball {
  /** Bounds the Euclidean norm. */
  L2,
  /** Bounds the largest element. */
  LINF;

  /** Moves δ to the nearest point whose norm is at most ε. */
  void project(double[] delta, double epsilon) {
    double excess = this == L2 ? Math.max(length(delta) / epsilon, 1) : 1;
    for (int i = 0; i < delta.length; i++) {
      delta[i] = this == L2 ? delta[i] / excess : Math.clamp(delta[i], -epsilon, epsilon);
    }
  }

  /** Adds the steepest step of that norm; none if the gradient is 0. */
  void ascend(double[] delta, double[] gradient, double norm) {
    double length = length(gradient);
    for (int i = 0; length > 0 && i < delta.length; i++) {
      delta[i] += norm * (this == L2 ? gradient[i] / length : Math.signum(gradient[i]));
    }
  }

  private static double length(double[] vector) {
    double squares = 0;
    for (double value : vector) {
      squares += value * value;
    }
    return Math.sqrt(squares);
  }
}
