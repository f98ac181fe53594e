package org.estafette.algorithm.server;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.Pace;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * The round that a server's workers share at present: its deadline, and who has work that ends by
 * then. An asynchronous server answers them together, so that they go on from one model. It gives
 * up on those that are late, and so a worker that fails costs the others a part of one round.
 */
final class CommonRound {
  private final Roster roster;
  private final SlowWorkers slowWorkers;

  /** The share of a round for which a late push is awaited. */
  private final double patience;

  private final Set<KnownWorker> members = new HashSet<>();
  private double deadline = Double.NaN;
  private long turn;
  private long begun;

  /** Whether a worker has got this turn. */
  private boolean taken;

  CommonRound(Roster roster, SlowWorkers slowWorkers, double patience) {
    this.roster = roster;
    this.slowWorkers = slowWorkers;
    this.patience = patience;
  }

  /** Plans anew, and begins a common round if the plan has one. */
  void begin(double now) {
    begun++;
    slowWorkers.replan(now);
    members.clear();
    turn += taken ? 1 : 0;
    taken = false;
    RoundPlan plan = roster.plan();
    deadline = plan.common() ? now + plan.seconds() : Double.NaN;
  }

  /** How often it has begun anew, with or without a deadline. */
  long begun() {
    return begun;
  }

  /** Whether a round has begun, even if it {@linkplain #isOver is over}. */
  boolean exists() {
    return !Double.isNaN(deadline);
  }

  /** The seconds until the deadline; NaN if no round has begun. */
  double left(double now) {
    return deadline - now;
  }

  /** Whether the worker is meant to take part. */
  boolean includes(KnownWorker worker) {
    return roster.plan().includes(roster.pace(worker));
  }

  /** Gives a worker the {@linkplain org.estafette.algorithm.PushFormat#turn turn} of this round. */
  long takeTurn() {
    taken = true;
    return turn;
  }

  /** Whether the push of an overlapped round, whose base is sent now, belongs to this round. */
  boolean isInTime(KnownWorker worker, TrainOrder order, double now) {
    Pace pace = roster.pace(worker);
    double steps = pace.seconds(new Work(order.steps(), order.share()));
    return roster.plan().includes(pace) && now + Math.max(steps, pace.hidden()) <= end();
  }

  /** Records whether the work that a worker has just begun belongs to this round. */
  void assigned(KnownWorker worker, boolean member) {
    if (member) {
      members.add(worker);
    } else {
      members.remove(worker);
    }
  }

  boolean isMember(KnownWorker worker) {
    return members.contains(worker);
  }

  /** The time after which nobody is awaited. */
  double end() {
    return deadline + patience * roster.plan().seconds();
  }

  /** Whether no further push is awaited. */
  boolean isOver(double now) {
    return !(now < end()) || members.stream().noneMatch(KnownWorker::training);
  }

  /**
   * Whether a worker that has just pushed is answered only when the round is over. One that has
   * missed the round before catches up if any work fits into the rest of this one.
   */
  boolean holds(KnownWorker worker, double now) {
    return isMember(worker)
        || (includes(worker) && roster.sharedWork(roster.pace(worker), left(now)) == null);
  }

  /** Null if no round has begun. */
  @Nullable Double deadline() {
    return exists() ? deadline : null;
  }

  ScheduleState.Turn turnToSave() {
    return new ScheduleState.Turn(turn, taken);
  }

  /** Goes on from a saved simulation, whose workers have been restored. */
  void restore(ScheduleState saved, KnownWorkers workers) {
    deadline = Objects.requireNonNullElse(saved.deadline(), Double.NaN);
    if (saved.turn() != null) {
      turn = saved.turn().number();
      taken = saved.turn().taken();
    }
    members.clear();
    saved.workers().stream()
        .filter(ScheduleState.Worker::inCommonRound)
        .forEach(w -> members.add(Objects.requireNonNull(workers.find(PeerId.worker(w.slot())))));
  }
}
