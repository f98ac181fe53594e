package org.estafette.lab.experiment;

import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.RandomStream;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.memory.Float64Vector;

/** Worker k has the function ½Σ aₖᵢ(xᵢ − cₖᵢ)². */
public final class DiagonalQuadratics implements ReferenceTrainer.Objective {
  private final double[][] curvature;
  private final double[][] centre;

  private DiagonalQuadratics(double[][] curvature, double[][] centre) {
    this.curvature = curvature;
    this.centre = centre;
  }

  /**
   * Curvatures from 1 down to 1/condition.
   *
   * @param difference by how much the workers' curvatures and optima differ
   */
  public static DiagonalQuadratics draw(
      int workers, int dimension, double condition, double difference, long seed) {
    RandomStream random = CounterRandom.stream(CounterRandom.key(seed, 5));
    double[][] a = new double[workers][dimension];
    double[][] c = new double[workers][dimension];
    for (int i = 0; i < dimension; i++) {
      double common = Math.pow(condition, -(double) i / (dimension - 1));
      double optimum = 1 + random.nextGaussian();
      for (int k = 0; k < workers; k++) {
        a[k][i] = common * Math.exp(difference * random.nextGaussian());
        c[k][i] = optimum + difference * random.nextGaussian();
      }
    }
    return new DiagonalQuadratics(a, c);
  }

  /** Workers with different optima and increasing curvature, up to a factor of {@code spread}. */
  public static DiagonalQuadratics steeper(int workers, int dimension, double spread, long seed) {
    RandomStream random = CounterRandom.stream(CounterRandom.key(seed, 6));
    double[][] a = new double[workers][dimension];
    double[][] c = new double[workers][dimension];
    for (int i = 0; i < dimension; i++) {
      double optimum = 1 + random.nextGaussian();
      for (int k = 0; k < workers; k++) {
        a[k][i] = Math.pow(spread, k / (workers - 1.0)) * (0.5 + 0.5 * random.nextDouble());
        c[k][i] = optimum + 0.3 * random.nextGaussian();
      }
    }
    return new DiagonalQuadratics(a, c);
  }

  /** One worker, whose optimum is 0. */
  public static DiagonalQuadratics alone(double... curvatures) {
    return new DiagonalQuadratics(
        new double[][] {curvatures.clone()}, new double[1][curvatures.length]);
  }

  public double loss(Float64Vector x) {
    Float64Vector unused = Float64Vector.zeros(x.length());
    double loss = 0;
    for (int k = 0; k < curvature.length; k++) {
      loss += lossAndGradient(k, 0, x, unused) / curvature.length;
    }
    return loss;
  }

  public int dimension() {
    return curvature[0].length;
  }

  @Override
  public double lossAndGradient(int k, long step, Float64Vector x, Float64Vector gradient) {
    double loss = 0;
    for (int i = 0; i < curvature[k].length; i++) {
      double off = x.get(i) - centre[k][i];
      gradient.set(i, curvature[k][i] * off);
      loss += 0.5 * curvature[k][i] * off * off;
    }
    return loss;
  }

  /** The relative suboptimality of the mean function: (f(x) − f*)/(f(0) − f*). */
  public double excess(Float64Vector x) {
    double remaining = 0;
    double initial = 0;
    for (int i = 0; i < dimension(); i++) {
      double sum = 0;
      double weighted = 0;
      for (int k = 0; k < curvature.length; k++) {
        sum += curvature[k][i];
        weighted += curvature[k][i] * centre[k][i];
      }
      double optimum = weighted / sum;
      remaining += sum * (x.get(i) - optimum) * (x.get(i) - optimum);
      initial += sum * optimum * optimum;
    }
    return remaining / initial;
  }
}
