package org.estafette.actor.validation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.estafette.actor.run.ConfiguredTrainers;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.Measurement;
import org.estafette.device.Cancellation;
import org.estafette.device.DeviceMemoryException;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Scores parameters on validation batches, on its own copy of the model. It is used by one thread
 * at a time, but any may {@link #cancel}.
 */
final class BatchScorer implements AutoCloseable {
  /** For fewer batches, another copy of the model is not worth making. */
  private static final int BATCHES_PER_THREAD = 3;

  private final ConfiguredTrainers trainers;
  private final HeldOutBatches batches;
  private final TimeAccount time;
  private @Nullable DeviceTrainer own;
  private volatile boolean cancelled;

  BatchScorer(ConfiguredTrainers trainers, HeldOutBatches batches, TimeAccount time) {
    this.trainers = trainers;
    this.batches = batches;
    this.time = time;
  }

  /** Its copy of the model, with these parameters. */
  DeviceTrainer load(FlatVector parameters) {
    checkCancelled();
    DeviceTrainer trainer = own;
    if (trainer == null) {
      trainer = trainers.newValidator();
      own = trainer;
    }
    trainer.load(parameters);
    return trainer;
  }

  /**
   * Adds the scores that {@code known} lacks of the first {@code count} batches.
   *
   * @param idle whether no worker trains, so that all cores may be used
   * @param first runs on this thread before it scores, while the other threads already do
   */
  List<BatchScore> extend(
      List<BatchScore> known, FlatVector parameters, int count, boolean idle, Job first) {
    BatchScore[] scores = known.toArray(new BatchScore[Math.max(count, known.size())]);
    AtomicInteger next = new AtomicInteger(known.size());
    DeviceTrainer trainer = load(parameters);
    int worthwhile = idle ? (count - known.size()) / BATCHES_PER_THREAD : 1;
    int threads = worthwhile > 1 ? Math.min(worthwhile, trainers.validatorsAtOnce()) : 1;
    List<CompletableFuture<Void>> others = new ArrayList<>();
    for (int i = 1; i < threads; i++) {
      others.add(
          CompletableFuture.runAsync(
              () -> time.onAnotherThread(() -> help(parameters, next, scores)),
              Thread.ofPlatform().daemon().name("estafette-validation-" + i)::start));
    }
    try {
      first.with(trainer);
      score(trainer, next, scores);
    } finally {
      next.set(scores.length);
      // They read the parameters, which the caller may release.
      others.forEach(other -> other.exceptionally(e -> null).join());
    }
    others.forEach(CompletableFuture::join);
    return Arrays.asList(scores);
  }

  /** Other work with the loaded model. */
  @FunctionalInterface
  interface Job {
    Job NONE = trainer -> {};

    void with(DeviceTrainer trainer);
  }

  private void help(FlatVector parameters, AtomicInteger next, BatchScore[] scores) {
    DeviceTrainer trainer;
    try {
      trainer = trainers.newValidator();
    } catch (DeviceMemoryException e) {
      return; // The other threads take its batches.
    }
    try (trainer) {
      trainer.load(parameters);
      Cancellation.run(() -> cancelled, () -> score(trainer, next, scores));
    }
  }

  private void score(DeviceTrainer trainer, AtomicInteger next, BatchScore[] scores) {
    for (int i = next.getAndIncrement(); i < scores.length; i = next.getAndIncrement()) {
      checkCancelled();
      Measurement m = trainer.measureBatch(i);
      scores[i] =
          new BatchScore(batches.checksum(i), m.score().loss(), m.score().accuracy(), m.terms());
    }
  }

  private void checkCancelled() {
    if (cancelled) {
      throw new CancellationException("the run is over");
    }
  }

  /** Ends the current pass after its current batch, and refuses further ones. */
  void cancel() {
    cancelled = true;
  }

  @Override
  public void close() {
    if (own != null) {
      own.close();
      own = null;
    }
  }
}
