package org.estafette.algorithm.stage.chain;

import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.train.Losses;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/**
 * What optimizers and data transforms get in place of the whole model, which no part of a chain
 * has. Most never use it; the others are told why they cannot.
 */
record AbsentModel(Layout layout) implements Model {
  static final Losses LOSSES =
      new Losses() {
        @Override
        public long batch() {
          throw missing("inner optimizer");
        }

        @Override
        public double gradient(long batch, FlatVector at, FlatVector gradient) {
          throw missing("inner optimizer");
        }

        @Override
        public double loss(long batch, FlatVector at) {
          throw missing("inner optimizer");
        }
      };

  private static UnsupportedOperationException missing(String user) {
    return new UnsupportedOperationException(
        "the "
            + user
            + " evaluates the whole model, which is divided into stages: choose another, or train"
            + " with --stages 1");
  }

  @Override
  public void initialize(Float32Vector parameters, long seed) {
    throw missing("data transform");
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    throw missing("data transform");
  }

  @Override
  public double loss(Batch batch, DeviceVector parameters) {
    throw missing("data transform");
  }

  @Override
  public void close() {}
}
