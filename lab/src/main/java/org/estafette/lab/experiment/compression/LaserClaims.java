package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rates;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.methods.peer.gossip.MatrixSlice;

/**
 * LASER against uncompressed gradients over the same noisy channel, each at its best learning rate.
 * The target is a matrix of rank 2.
 */
final class LaserClaims implements CompressionClaims {
  private static final int ROWS = 200;
  private static final int COLUMNS = 150;
  private static final int STEPS = 150;
  private static final double[] RATES = {0.0033, 0.01, 0.02, 0.03, 0.25};
  private static final MatrixSlice MATRIX =
      MatrixSlice.of(Layout.builder().add("x", ROWS, COLUMNS).build(), 2).getFirst();

  @Override
  public List<Claim> measure(Effort effort) {
    long key = CounterRandom.key(effort.seed(), 25);
    Float64Vector truth = Float64Vector.zeros(ROWS * COLUMNS);
    double[] left = new double[ROWS * MATRIX.rank()];
    double[] right = new double[COLUMNS * MATRIX.rank()];
    Arrays.setAll(left, i -> CounterRandom.gaussian(key, i));
    Arrays.setAll(right, i -> CounterRandom.gaussian(CounterRandom.key(key, 1), i));
    MATRIX.addProduct(truth, 1, left, right);
    List<double[]> losses = new ArrayList<>();
    for (double power : new double[] {100, 1000, 10_000}) {
      NoisyChannel channel = new NoisyChannel(power);
      double uncompressed = best(truth, () -> uncompressed(channel, key));
      double factors = best(truth, () -> factors(channel, key));
      losses.add(new double[] {factors, uncompressed});
    }
    double[] weak = losses.get(0);
    double[] middle = losses.get(1);
    double[] strong = losses.get(2);
    return List.of(
        new Claim(
            "beats uncompressed gradients at a transmit power of 100 and 1,000, but not at 10,000",
            text(
                "relative loss %.2g against %.2g, %.2g against %.2g, %.2g against %.2g",
                weak[0], weak[1], middle[0], middle[1], strong[0], strong[1]),
            weak[0] < weak[1] && middle[0] < middle[1] && strong[0] > strong[1]));
  }

  private static BiConsumer<Float64Vector, Float64Vector> uncompressed(
      NoisyChannel channel, long key) {
    long[] step = {0};
    return (gradient, into) -> {
      long noise = CounterRandom.key(key, 2, step[0]++);
      double[] arrived =
          channel.receive(List.of(gradient.toArray()), i -> CounterRandom.gaussian(noise, i));
      into.copyFrom(Float64Vector.of(arrived));
    };
  }

  private static BiConsumer<Float64Vector, Float64Vector> factors(NoisyChannel channel, long key) {
    Laser laser = new Laser(MATRIX, 1, channel, CounterRandom.key(key, 3));
    return (gradient, into) -> laser.exchange(List.of(gradient), into);
  }

  /** The lowest relative loss over several learning rates. */
  private static double best(
      Float64Vector truth, Supplier<BiConsumer<Float64Vector, Float64Vector>> exchange) {
    return Rates.lowest(
        RATES,
        rate -> {
          BiConsumer<Float64Vector, Float64Vector> sent = exchange.get();
          Float64Vector x = Float64Vector.zeros(truth.length());
          Float64Vector gradient = Float64Vector.zeros(truth.length());
          Float64Vector arrived = Float64Vector.zeros(truth.length());
          for (int step = 0; step < STEPS; step++) {
            gradient.difference(x, truth);
            sent.accept(gradient, arrived);
            x.axpy(-rate, arrived);
          }
          gradient.difference(x, truth);
          return gradient.squaredNorm() / truth.squaredNorm();
        });
  }
}
