package org.estafette.algorithm.train.core;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.PendingCopy;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.Pages;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;

/**
 * The trainer of a weak worker. It takes and gives vectors of the full model, but holds and
 * computes only the core.
 */
public final class CoreTrainer implements LocalTrainer {
  private final Core core;
  private final Coverage coverage;
  private final LocalTrainer trainer;

  /** Pools the vectors of the core's length that are passed to and from the trainer. */
  private final VectorPool parts;

  /** The vector that the device is still reading for {@link #endOverlap}. */
  private @Nullable Lease base;

  /**
   * @param trainer of the core as a model of its own; closed with this one
   */
  public CoreTrainer(Core core, LocalTrainer trainer) {
    this.core = core;
    this.coverage = core.coverage();
    this.trainer = trainer;
    this.parts = VectorPool.unbounded("core", trainer.precision(), core.layout().length());
  }

  @Override
  public long dimension() {
    return core.full().length();
  }

  @Override
  public Precision precision() {
    return trainer.precision();
  }

  @Override
  public void load(FlatVector parameters) {
    try (Lease part = cut(parameters)) {
      trainer.loadShared(part);
    }
  }

  private Lease cut(FlatVector parameters) {
    Lease part = parts.lease();
    part.vector().fill(0); // The padding between tensors.
    core.gather(parameters, part.vector());
    return part;
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    return trainer.train(order, interrupted).covering(coverage);
  }

  @Override
  public @Nullable TrainedRound soFar() {
    return trainer.soFar();
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    try (Lease part = parts.lease()) {
      trainer.pseudoGradient(part.vector());
      spread(part.vector(), into);
    }
  }

  @Override
  public Lease finishRound(Supplier<Lease> leases) {
    try (Lease part = trainer.finishRound(parts::lease);
        Lease delta = leases.get()) {
      spread(part.vector(), delta.vector());
      return delta.retain();
    }
  }

  private void spread(FlatVector part, FlatVector into) {
    into.fill(0);
    core.scatter(part, into);
  }

  @Override
  public void startOverlap() {
    trainer.startOverlap();
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    dropBase();
    base = cut(x);
    return trainer.startBaseUpload(base.vector());
  }

  @Override
  public void endOverlap() {
    trainer.endOverlap();
    dropBase();
  }

  private void dropBase() {
    if (base != null) {
      base.close();
      base = null;
    }
  }

  @Override
  public TrainerState state() {
    return spread(core, trainer.liveState());
  }

  @Override
  public void restore(TrainerState state) {
    TrainerState part = cut(core, state);
    trainer.restore(part);
    part.moments().forEach(Pages::release);
  }

  /** A core's state in vectors of the full model's length, which is how checkpoints store them. */
  static TrainerState spread(Core core, TrainerState state) {
    return resized(state, core.full().length(), core::scatter);
  }

  /** The reverse of {@link #spread(Core, TrainerState)}. */
  static TrainerState cut(Core core, TrainerState state) {
    return resized(state, core.layout().length(), core::gather);
  }

  private static TrainerState resized(
      TrainerState state, long length, BiConsumer<FlatVector, FlatVector> copy) {
    List<FlatVector> moments = new ArrayList<>();
    for (FlatVector from : state.moments()) {
      moments.add(from.precision().zeros(length));
      copy.accept(from, moments.getLast());
    }
    return new TrainerState(state.optimizerStep(), moments, state.numbers());
  }

  @Override
  public void close() {
    trainer.close();
    dropBase();
  }
}
