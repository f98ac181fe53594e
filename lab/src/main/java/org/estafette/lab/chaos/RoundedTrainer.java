package org.estafette.lab.chaos;

import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;

/** Takes its steps in float64 and exchanges float32. */
final class RoundedTrainer extends ForwardingTrainer {
  private final Float64Vector delta;

  RoundedTrainer(LocalTrainer trainer) {
    super(trainer);
    this.delta = Float64Vector.zeros(trainer.dimension());
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    super.pseudoGradient(delta);
    into.copyFrom(delta);
  }
}
