package org.estafette.actor.worker;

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
  private final FinishedRound before;
  private @Nullable Lease delta;
  private PendingCopy leaving = PendingCopy.DONE;
  private @Nullable Lease base;
  private PendingCopy coming = PendingCopy.DONE;
  private boolean based;
  private @Nullable TrainOrder ahead;
  private @Nullable String givenUp;

  /** Starts copying the previous round's pseudo-gradient from the device. */
  OverlappedRound(
      LocalTrainer trainer,
      Supplier<Lease> leases,
      Consumer<WorkerMessage> tell,
      FinishedRound before) {
    this.trainer = trainer;
    this.tell = tell;
    this.before = before;
    Lease lease = leases.get();
    try {
      leaving = trainer.startPseudoGradient(lease.vector());
      delta = lease;
      trainer.goOn();
    } catch (Throwable e) {
      leaving.close();
      lease.close();
      throw e;
    }
  }

  /** Processes whatever copies have completed. */
  void pollCopies() {
    if (leaving.arrived()) {
      depart();
    }
    if (base != null && coming.arrived()) {
      applyBase();
    }
  }

  /** Passes on the previous round's pseudo-gradient, waiting for its copy if necessary. */
  void depart() {
    Lease lease = delta;
    if (lease != null) {
      leaving.await();
      delta = null;
      tell.accept(before.message(lease, true));
    }
  }

  /** Receives the base parameters. Those of another round are released. */
  void base(TrainingThread.Rebase r) {
    if (!awaitsBase()
        || r.registration() != before.registration()
        || r.round() != before.round() + 1) {
      r.close();
      return;
    }
    depart(); // The base is the answer to this pseudo-gradient, so its copy is complete.
    base = r.base();
    ahead = r.ahead();
    coming = trainer.bring(r.base().vector());
  }

  private void applyBase() {
    Lease lease = base;
    if (lease != null) {
      coming.await();
      trainer.rebase();
      lease.close();
      base = null;
      based = true;
    }
  }

  /** Ends the round at once if it has no base yet; otherwise completes it, and no other follows. */
  void giveUp(String why) {
    ahead = null;
    if (awaitsBase() && givenUp == null) {
      givenUp = why;
    }
  }

  boolean givenUp() {
    return givenUp != null;
  }

  /** Whether the round still waits for its base parameters. */
  boolean awaitsBase() {
    return !based && base == null && givenUp == null;
  }

  /** The next round; null if the worker then waits for an answer. */
  @Nullable TrainOrder ahead() {
    return ahead;
  }

  /**
   * Completes the round after its last step.
   *
   * @return whether its steps are discarded
   */
  boolean end(TrainedRound result) {
    applyBase();
    if (based) {
      return false;
    }
    String why = givenUp == null ? "the worker begins anew" : givenUp;
    tell.accept(
        new WorkerMessage.RoundDropped(before.registration(), before.round() + 1, result, why));
    return true;
  }

  /** Releases its vectors. */
  @Override
  public void close() {
    if (delta != null) {
      leaving.close();
      delta.close();
      delta = null;
    }
    if (base != null) {
      coming.close();
      base.close();
      base = null;
    }
  }
}
