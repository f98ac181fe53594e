package org.estafette.lab.experiment.compression;

import java.util.function.DoubleUnaryOperator;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.Float64Vector;

/** Random vectors, and a sender's error on them. */
final class Samples {
  private Samples() {}

  static Float64Vector drawn(int length, long seed, DoubleUnaryOperator function) {
    long key = CounterRandom.key(seed, 23);
    Float64Vector v = Float64Vector.zeros(length);
    for (int i = 0; i < length; i++) {
      v.set(i, function.applyAsDouble(CounterRandom.gaussian(key, i)));
    }
    return v;
  }

  /** A sender's squared error, relative to the variance of the elements. */
  static double error(Float64Vector v, Sender sender) {
    Float64Vector arrived = Float64Vector.of(v.toArray());
    sender.send(arrived, 0);
    double sum = 0;
    double squares = 0;
    double error = 0;
    for (int i = 0; i < v.length(); i++) {
      double x = v.get(i);
      sum += x;
      squares += x * x;
      error += (x - arrived.get(i)) * (x - arrived.get(i));
    }
    return error / (squares - sum * sum / v.length());
  }
}
