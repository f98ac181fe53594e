package org.estafette.extension.regions;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.PendingCopy;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;

/** The trainer of a region's server, which has a worker's slot but takes no steps. */
record NoTrainer(long dimension) implements LocalTrainer {
  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public void load(FlatVector parameters) {
    throw takesNoSteps();
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    throw takesNoSteps();
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    throw takesNoSteps();
  }

  @Override
  public void startOverlap() {
    throw takesNoSteps();
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    throw takesNoSteps();
  }

  @Override
  public void endOverlap() {
    throw takesNoSteps();
  }

  @Override
  public TrainerState state() {
    return new TrainerState(0, List.of());
  }

  @Override
  public void restore(TrainerState state) {}

  @Override
  public void close() {}

  private static IllegalStateException takesNoSteps() {
    return new IllegalStateException("a round for a region's server (expected only for workers)");
  }
}
