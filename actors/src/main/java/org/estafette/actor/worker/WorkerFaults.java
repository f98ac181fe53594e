package org.estafette.actor.worker;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.Fault;
import org.estafette.memory.Lease;
import org.estafette.training.config.faultplan.FaultFormat;
import org.estafette.training.fault.NodeFaults;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into one worker: slow steps, freezes, poisoned pseudo-gradients, crashes. The
 * actor starts them; the training thread calls {@link #afterStep}.
 */
final class WorkerFaults {
  private static final long MAX_PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final @Nullable NodeFaults activeFaults;
  private final Runnable killDriver;
  private volatile @Nullable PeerId self;

  /** Ends a worker's actor as a crash would. {@link WorkerRestarter} starts the replacement. */
  static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final double downtime;

    Killed(String message, double downtime) {
      super(message, null, false, false); // No stack trace, as this is not an error.
      this.downtime = downtime;
    }

    double downtime() {
      return downtime;
    }
  }

  /**
   * @param activeFaults of this node; null if the run allows no faults
   * @param killDriver ends the node's media driver as a crash would
   */
  WorkerFaults(@Nullable NodeFaults activeFaults, Runnable killDriver) {
    this.activeFaults = activeFaults;
    this.killDriver = killDriver;
  }

  boolean allowed() {
    return activeFaults != null;
  }

  void self(PeerId id) {
    self = id;
  }

  /**
   * Starts a fault at this worker or its node.
   *
   * @param schedule schedules a message, after which {@link #report} is called
   */
  void on(WorkerMessage.InjectFault m, BiConsumer<WorkerMessage, Duration> schedule) {
    if (activeFaults == null) {
      return; // The configuration does not allow faults.
    }
    Fault fault = FaultFormat.parse(m.fault());
    if (fault instanceof Fault.KillDriver) {
      killDriver.run();
    } else {
      activeFaults.begin(m.id(), fault, m.left(), m.seed());
      schedule.accept(
          new WorkerMessage.FaultOver(m.id()), Duration.ofNanos((long) (m.left() * 1e9)));
    }
  }

  /** How many times a fault has taken effect at this node since the last report. */
  long report(WorkerMessage.FaultOver m) {
    return activeFaults == null ? 0 : activeFaults.met(m.id());
  }

  double frozenFor() {
    PeerId me = self;
    return activeFaults == null || me == null ? 0 : activeFaults.frozenFor(me);
  }

  /** Whether a control message gets through; false if an injected partition drops it. */
  boolean passes(PeerId to) {
    PeerId me = self;
    return activeFaults == null || me == null || !activeFaults.cut(me, to);
  }

  /**
   * Called by the training thread after each step; blocks while the worker is slowed down or
   * frozen.
   *
   * @param nanos duration of the step
   * @param over whether the round is over, which ends the waiting
   */
  void afterStep(long nanos, BooleanSupplier over) {
    PeerId me = self;
    if (activeFaults == null || me == null) {
      return;
    }
    double slowness = activeFaults.slowness(me);
    if (slowness > 1) {
      long until = System.nanoTime() + (long) (nanos * (slowness - 1));
      while (!over.getAsBoolean() && System.nanoTime() - until < 0) {
        LockSupport.parkNanos(Math.min(MAX_PARK_NANOS, until - System.nanoTime()));
      }
    }
    while (!over.getAsBoolean() && activeFaults.frozenFor(me) > 0) {
      LockSupport.parkNanos(MAX_PARK_NANOS);
    }
  }

  /**
   * Corrupts an outgoing pseudo-gradient if a poison fault is active for this worker.
   *
   * @return whether it was changed
   */
  boolean corrupt(Lease delta) {
    PeerId me = self;
    List<Fault.Corruption> corruptions =
        activeFaults == null || me == null ? List.of() : activeFaults.corruptions(me);
    corruptions.forEach(corruption -> corruption.apply(delta.vector()));
    return !corruptions.isEmpty();
  }
}
