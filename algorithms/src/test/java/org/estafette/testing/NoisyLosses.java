package org.estafette.testing;

import org.estafette.algorithm.train.Losses;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.memory.FlatVector;

/** Each batch's gradient is x plus an offset; the offsets of adjacent batches cancel. */
public record NoisyLosses(int batches, double own, double most) implements Losses {
  @Override
  public long batch() {
    return 7;
  }

  @Override
  public double gradient(long batch, FlatVector at, FlatVector gradient) {
    gradient.copyFrom(at);
    for (long i = 0; i < at.length(); i++) {
      gradient.set(i, gradient.get(i) + (batch % 2 == 0 ? own : -own));
    }
    return at.squaredNorm() / 2;
  }

  @Override
  public double loss(long batch, FlatVector at) {
    return at.squaredNorm() / 2;
  }

  @Override
  public double clipped(FlatVector gradient) {
    return TrainerOptions.clipped(most, Math.sqrt(gradient.squaredNorm()));
  }
}
