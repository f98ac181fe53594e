package org.estafette.lab.experiment.compression;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.methods.peer.gossip.MatrixSlice;

/**
 * LASER (arXiv 2310.13033): gradients of low rank over a {@link NoisyChannel}. All workers know a
 * basis B and send only the factor F of their gradient with error feedback, D, so a channel's power
 * is spent on few numbers:
 *
 * <pre>
 * F = Dᵀ·B;  e ← D − B·Fᵀ;  all apply B·F̂ᵀ, with the factor F̂ that arrives
 * </pre>
 *
 * F̂, orthonormalised, is the next basis, of the matrix's other side.
 */
final class Laser {
  private final MatrixSlice matrix;
  private final NoisyChannel channel;
  private final long key;
  private final List<Float64Vector> errors = new ArrayList<>();
  private double[] factor;
  private int steps;

  /** The {@code key} gives the first factor and the noise. */
  Laser(MatrixSlice matrix, int workers, NoisyChannel channel, long key) {
    this.matrix = matrix;
    this.channel = channel;
    this.key = key;
    this.factor = new double[matrix.rows() * matrix.rank()];
    Arrays.setAll(factor, i -> CounterRandom.gaussian(key, i));
    for (int w = 0; w < workers; w++) {
      errors.add(Float64Vector.zeros((long) matrix.rows() * matrix.columns()));
    }
  }

  /** {@code into} receives the update that all workers apply. */
  void exchange(List<? extends FlatVector> gradients, FlatVector into) {
    boolean left = steps % 2 == 0;
    int rank = matrix.rank();
    MatrixSlice.orthonormalise(factor, left ? matrix.rows() : matrix.columns(), rank);
    List<double[]> sent = new ArrayList<>();
    for (int w = 0; w < errors.size(); w++) {
      Float64Vector error = errors.get(w);
      error.axpy(1, gradients.get(w));
      double[] own = new double[(left ? matrix.columns() : matrix.rows()) * rank];
      if (left) {
        matrix.transposedTimes(error, factor, own);
      } else {
        matrix.times(error, factor, own);
      }
      add(error, -1, own, left);
      sent.add(own);
    }
    long noise = CounterRandom.key(key, ++steps);
    double[] arrived = channel.receive(sent, i -> CounterRandom.gaussian(noise, i));
    into.fill(0);
    add(into, 1, arrived, left);
    factor = arrived;
  }

  private void add(FlatVector x, double a, double[] other, boolean left) {
    matrix.addProduct(x, a, left ? factor : other, left ? other : factor);
  }
}
