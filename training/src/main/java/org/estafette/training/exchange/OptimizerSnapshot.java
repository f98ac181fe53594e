package org.estafette.training.exchange;

import java.util.Optional;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection.Overlap;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.plan.Objective;
import org.estafette.training.plan.RunPlan;
import org.jspecify.annotations.Nullable;

/**
 * The state that a lone worker's inner optimizer had when its round began. That state belongs to
 * the server's version, so a checkpoint can save both while the worker trains on, and the run
 * resumes with the same bits. Versions are identified by the local steps that they contain.
 *
 * <p>There is only one copy, so the next round waits for a checkpoint that still reads it. Nothing
 * is copied unless worker and server share this object.
 */
public final class OptimizerSnapshot {
  private static final long NONE = -1;

  private @Nullable TrainerState state;

  /** The version of {@link #state}. */
  private long copied = NONE;

  /** The version that the worker's finished round will make, until its state is copied. */
  private long pushed = NONE;

  private long served = NONE;
  private long reserved = NONE;

  OptimizerSnapshot() {}

  /** Whether the seed alone determines the run's answers, so that a copy per round pays. */
  public static boolean suits(RunPlan plan) {
    RunConfig config = plan.config();
    return plan.objective() == Objective.REWARDS
        && config.hasLoneWorker()
        && (plan.exchange() == ExchangeKind.ASYNC || plan.exchange() == ExchangeKind.SYNC)
        && config.localSteps().schedule().name().equals("fixed")
        && config.exchange().overlap() == Overlap.OFF
        && !config.schedule().perShard();
  }

  /** Takes over the state that a checkpoint of that version holds. */
  public synchronized void set(long steps, TrainerState saved) {
    state = saved;
    copied = steps;
    pushed = NONE;
    notifyAll();
  }

  /** Records the server's version. It must be current before the worker is dismissed. */
  public synchronized void serve(long steps) {
    served = steps;
  }

  /** Keeps the state of the server's version until {@link #release}, without blocking. */
  public synchronized void reserve(long steps) {
    reserved = steps;
  }

  /** Waits for the state of that version; null unless it is reserved and the worker has it. */
  public synchronized @Nullable TrainerState await(long steps) throws InterruptedException {
    while (reserved == steps && pushed == steps) {
      wait();
    }
    return reserved == steps && copied == steps ? state : null;
  }

  /** Ends {@link #reserve}. */
  public synchronized void release() {
    reserved = NONE;
    notifyAll();
  }

  /**
   * Copies the trainer's state if its last round is in the model. Otherwise the trainer is new or
   * its push was lost, and it goes back to the copy.
   */
  public void beginRound(LocalTrainer trainer, TrainOrder order) throws InterruptedException {
    if (!copy(trainer, stepsBefore(order))) {
      stateAt(stepsBefore(order)).ifPresent(trainer::restore);
    }
  }

  /** Announces a push of that many steps, before it is sent. */
  public synchronized void endRound(TrainOrder order, int steps) {
    pushed = served == NONE || steps == 0 ? NONE : stepsBefore(order) + steps;
  }

  /** Copies the state for the last checkpoint, if the trainer's last round is in the model. */
  public void finish(LocalTrainer trainer) throws InterruptedException {
    var _ = copy(trainer, served());
  }

  /** Lets checkpoints go on without a state that will not come. */
  public synchronized void abandon() {
    pushed = NONE;
    notifyAll();
  }

  private boolean copy(LocalTrainer trainer, long steps) throws InterruptedException {
    TrainerState former;
    synchronized (this) {
      if (pushed == NONE || pushed != steps) {
        abandon();
        return false;
      }
      while (reserved != NONE && reserved == copied) {
        wait();
      }
      former = state;
      copied = NONE;
    }
    // The copy is made outside the lock, so that the server never waits for it.
    set(steps, former == null ? trainer.state() : trainer.stateReusing(former));
    return true;
  }

  private synchronized long served() {
    return served;
  }

  private synchronized Optional<TrainerState> stateAt(long steps) {
    return copied == steps ? Optional.ofNullable(state) : Optional.empty();
  }

  private static long stepsBefore(TrainOrder order) {
    return (long) order.scheduleStep();
  }
}
