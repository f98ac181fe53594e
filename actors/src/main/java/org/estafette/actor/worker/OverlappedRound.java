package org.estafette.actor.worker;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.device.PendingCopy;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * A round that starts from the result of the previous one, while that one's pseudo-gradient is
 * still being copied from the device and the new base parameters have not arrived. Used by the
 * training thread between steps.
 */
final class OverlappedRound implements AutoCloseable {
  private final LocalTrainer trainer;
  private final Consumer<WorkerMessage> tell;
  private final FinishedRound previous;

  /** The previous round's pseudo-gradient, which the copying thread may also submit. */
  private final AtomicReference<@Nullable Lease> delta = new AtomicReference<>();

  private final PendingCopy deltaCopy;
  private @Nullable Lease base;
  private PendingCopy baseCopy = PendingCopy.DONE;
  private boolean hasBase;
  private @Nullable TrainOrder next;
  private @Nullable String abandoned;

  OverlappedRound(
      LocalTrainer trainer,
      Supplier<Lease> leases,
      Consumer<WorkerMessage> tell,
      FinishedRound previous) {
    this.trainer = trainer;
    this.tell = tell;
    this.previous = previous;
    LocalTrainer.Push push = trainer.startPush(leases);
    deltaCopy = push.copy();
    try {
      trainer.startOverlap();
    } catch (Throwable e) {
      deltaCopy.close();
      push.delta().close();
      throw e;
    }
    delta.set(push.delta());
    // Waiting for the end of the next step would delay the exchange by as much.
    var _ = push.done().thenRun(this::submit);
  }

  void pollCopies() {
    if (deltaCopy.arrived()) {
      submitPrevious();
    }
    if (base != null && baseCopy.arrived()) {
      applyBase();
    }
  }

  /** Submits the previous round's pseudo-gradient, waiting for its copy if necessary. */
  void submitPrevious() {
    if (delta.get() != null) {
      deltaCopy.await();
    }
    submit();
  }

  /** Synchronized so that, on return, the actor has the round before any later message. */
  private synchronized void submit() {
    Lease lease = delta.getAndSet(null);
    if (lease != null) {
      tell.accept(previous.message(lease, true));
    }
  }

  /** Receives the base parameters, or releases them if they belong to another round. */
  void base(TrainingThread.EndOverlap r) {
    if (!awaitsBase()
        || r.registration() != previous.registration()
        || r.round() != previous.round() + 1) {
      r.close();
      return;
    }
    submitPrevious(); // The base is the answer to this pseudo-gradient, so its copy is complete.
    base = r.base();
    next = r.overlapped();
    baseCopy = trainer.startSharedBaseUpload(r.base());
  }

  private void applyBase() {
    Lease lease = base;
    if (lease != null) {
      baseCopy.await();
      trainer.endOverlap();
      lease.close();
      base = null;
      hasBase = true;
    }
  }

  /**
   * Abandons the round if it has no base yet; otherwise lets it finish without starting another.
   */
  void giveUp(String why) {
    next = null;
    if (awaitsBase() && abandoned == null) {
      abandoned = why;
    }
  }

  boolean abandoned() {
    return abandoned != null;
  }

  /** Whether the round still waits for its base parameters. */
  boolean awaitsBase() {
    return !hasBase && base == null && abandoned == null;
  }

  @Nullable TrainOrder next() {
    return next;
  }

  /** Completes the round after its last step, and returns whether its steps are discarded. */
  boolean end(TrainedRound result) {
    applyBase();
    if (hasBase) {
      return false;
    }
    String why = abandoned == null ? "the worker is starting over" : abandoned;
    tell.accept(
        new WorkerMessage.RoundDropped(previous.registration(), previous.round() + 1, result, why));
    return true;
  }

  @Override
  public void close() {
    Lease unsent = delta.getAndSet(null);
    if (unsent != null) {
      try (unsent) {
        deltaCopy.close();
      }
    }
    if (base != null) {
      baseCopy.close();
      base.close();
      base = null;
    }
  }
}
