package org.estafette.algorithm.train;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.model.Score;
import org.estafette.device.PendingCopy;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/**
 * Takes a worker's local steps. Holds the local parameters, those from the round's start, and the
 * inner optimizer's state. The simulator calls it in virtual time, a node on the worker's own
 * thread. Used by one thread at a time.
 */
public interface LocalTrainer extends AutoCloseable {
  long dimension();

  /** Precision of the vectors that {@link #load} reads and {@link #pseudoGradient} writes. */
  Precision precision();

  /** Starts a round from these parameters (copied). */
  void load(FlatVector parameters);

  /**
   * Like {@link #load}, for parameters that nobody changes while they are leased. The trainer may
   * retain the lease until the round ends, in place of a copy; the caller closes its own reference.
   */
  default void loadShared(Lease parameters) {
    load(parameters.vector());
  }

  /**
   * Takes the local steps of a round. Only {@code interrupted}, which is polled between steps, can
   * change their number. After NaN or infinity the inner optimizer is reset, so that nothing of
   * this round remains after the next {@link #load}.
   */
  TrainedRound train(TrainOrder order, BooleanSupplier interrupted);

  /**
   * Waits for steps that were only queued, so that {@code interrupted} of {@link #train} can time
   * them.
   */
  default void awaitSteps() {}

  /**
   * What the current round has done so far, for display; null if the trainer does not tell. Call it
   * from {@code interrupted} of {@link #train}, or after it.
   */
  default @Nullable TrainedRound soFar() {
    return null;
  }

  /**
   * into ← parameters at {@link #load} − current parameters: the pseudo-gradient Δ, after its
   * {@link PushPreparation} if there is one.
   */
  void pseudoGradient(FlatVector into);

  /**
   * Ends the round with its {@link #pseudoGradient}, and lets go of the memory that only a round
   * needs. Another round must begin before Δ is asked for again.
   *
   * @param leases provides the vector for Δ, whose lease the caller owns
   */
  default Lease finishRound(Supplier<Lease> leases) {
    Lease delta = leases.get();
    try {
      pseudoGradient(delta.vector());
      return delta;
    } catch (RuntimeException | Error e) {
      delta.close();
      throw e;
    }
  }

  /**
   * Like {@link #pseudoGradient}, but asynchronous if the device can copy during computation: read
   * {@code into} only after awaiting the copy. {@link #startOverlap} and steps may follow at once;
   * another such copy only after this one is complete.
   */
  default PendingCopy startPseudoGradient(FlatVector into) {
    pseudoGradient(into);
    return PendingCopy.DONE;
  }

  /**
   * A pseudo-gradient that may be read once its copy is complete.
   *
   * @param delta belongs to the caller
   * @param done completes if the copy is known to have succeeded, after which any thread may pass Δ
   *     on without awaiting it
   */
  record Push(Lease delta, PendingCopy copy, CompletionStage<?> done) {
    /** A push whose completion is known only by awaiting the copy. */
    public Push(Lease delta, PendingCopy copy) {
      this(delta, copy, new CompletableFuture<>());
    }
  }

  /**
   * Like {@link #startPseudoGradient}, but it may return a {@link Difference} for a round that
   * began with a {@link RoundStart}. An overlapped round must follow.
   */
  default Push startPush(Supplier<Lease> leases) {
    Lease delta = leases.get();
    try {
      return new Push(delta, startPseudoGradient(delta.vector()));
    } catch (RuntimeException | Error e) {
      delta.close();
      throw e;
    }
  }

  /**
   * Starts an overlapped round from the current parameters y instead of {@link #load}; {@link
   * #endOverlap} completes it. Does not affect a pseudo-gradient that is being copied.
   */
  void startOverlap();

  /**
   * Starts copying the parameters x for {@link #endOverlap} to the device, during computation if
   * the device supports it. {@code x} must not change until the copy has been awaited. No copy of
   * {@link #startPseudoGradient} may be in progress.
   */
  PendingCopy startBaseUpload(FlatVector x);

  /** Like {@link #startBaseUpload}; the trainer may retain the lease as in {@link #loadShared}. */
  default PendingCopy startSharedBaseUpload(Lease x) {
    return startBaseUpload(x.vector());
  }

  /**
   * Moves the round to the base x copied by {@link #startBaseUpload}: parameters += x − y, with y
   * from {@link #startOverlap}; Δ is then relative to x. If x = y, nothing changes. May be called
   * between two steps, from {@code interrupted} of {@link #train}.
   */
  void endOverlap();

  /**
   * Evaluates the given parameters on validation data without affecting the round. Null if this
   * trainer has no validation data.
   */
  default @Nullable Score evaluate(FlatVector parameters) {
    return null;
  }

  /** State to save: the inner optimizer's moments and counters. */
  TrainerState state();

  /**
   * Like {@link #state}, but without copies where possible: the vectors are valid only until the
   * trainer is used again or closed.
   */
  default TrainerState liveState() {
    return state();
  }

  /**
   * Like {@link #state}, but may overwrite the float32 vectors of an earlier one to save memory.
   */
  default TrainerState stateReusing(TrainerState former) {
    return state();
  }

  void restore(TrainerState state);

  @Override
  void close();
}
