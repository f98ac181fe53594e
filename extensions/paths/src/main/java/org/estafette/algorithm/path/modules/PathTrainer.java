package org.estafette.algorithm.path.modules;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.PendingCopy;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;

/**
 * Resets the inner optimizer whenever a round has another path, whose parameters the moments do not
 * fit.
 */
public final class PathTrainer implements LocalTrainer {
  private final DeviceTrainer trainer;

  /** The path that the moments belong to. */
  private int path;

  /** Wraps a trainer, and owns it from now on. */
  public PathTrainer(DeviceTrainer trainer) {
    this.trainer = trainer;
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    if (order.shard() != path) {
      path = order.shard();
      trainer.resetOptimizer();
    }
    return trainer.train(order, interrupted);
  }

  @Override
  public TrainerState state() {
    return withPath(trainer.state());
  }

  @Override
  public TrainerState liveState() {
    return withPath(trainer.liveState());
  }

  /** The path is saved after the optimizer's numbers. */
  private TrainerState withPath(TrainerState state) {
    List<Double> numbers = new ArrayList<>(state.numbers());
    numbers.add((double) path);
    return new TrainerState(state.optimizerStep(), state.moments(), numbers);
  }

  @Override
  public void restore(TrainerState state) {
    trainer.restore(state);
    if (!state.numbers().isEmpty()) {
      path = state.numbers().getLast().intValue();
    }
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
  public void loadShared(Lease parameters) {
    trainer.loadShared(parameters);
  }

  @Override
  public TrainedRound soFar() {
    return trainer.soFar();
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    trainer.pseudoGradient(into);
  }

  @Override
  public Lease finishRound(Supplier<Lease> leases) {
    return trainer.finishRound(leases);
  }

  @Override
  public PendingCopy startPseudoGradient(FlatVector into) {
    return trainer.startPseudoGradient(into);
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
  public void close() {
    trainer.close();
  }
}
