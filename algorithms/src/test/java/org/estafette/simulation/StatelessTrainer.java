package org.estafette.simulation;

import java.util.List;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.PendingCopy;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;

/** A trainer whose pushes do not depend on the parameters, so that it has nothing to keep. */
abstract class StatelessTrainer implements LocalTrainer {
  private final long dimension;

  StatelessTrainer(long dimension) {
    this.dimension = dimension;
  }

  @Override
  public long dimension() {
    return dimension;
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public void load(FlatVector parameters) {}

  @Override
  public void startOverlap() {}

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    return PendingCopy.DONE;
  }

  @Override
  public void endOverlap() {}

  @Override
  public TrainerState state() {
    return new TrainerState(0, List.of());
  }

  @Override
  public void restore(TrainerState state) {}

  @Override
  public void close() {}
}
