package org.estafette.lab.chaos;

import java.util.function.BooleanSupplier;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.PendingCopy;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;

/** Passes all calls on to another trainer. */
abstract class ForwardingTrainer implements LocalTrainer {
  private final LocalTrainer trainer;

  ForwardingTrainer(LocalTrainer trainer) {
    this.trainer = trainer;
  }

  @Override
  public long dimension() {
    return trainer.dimension();
  }

  @Override
  public Precision precision() {
    return trainer.precision();
  }

  @Override
  public void load(FlatVector parameters) {
    trainer.load(parameters);
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    return trainer.train(order, interrupted);
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    trainer.pseudoGradient(into);
  }

  @Override
  public void startOverlap() {
    trainer.startOverlap();
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    return trainer.startBaseUpload(x);
  }

  @Override
  public void endOverlap() {
    trainer.endOverlap();
  }

  @Override
  public TrainerState state() {
    return trainer.state();
  }

  @Override
  public void restore(TrainerState state) {
    trainer.restore(state);
  }

  @Override
  public void close() {
    trainer.close();
  }
}
